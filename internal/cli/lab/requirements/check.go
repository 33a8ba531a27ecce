// Package requirements checks a server against the lab. It plays a sequence of records, and compares each view of the
// pool and the chain with a model. It accepts every behavior that the assignment leaves open.
package requirements

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// builderInterval is how long a correct builder may take to notice that a block is due.
	builderInterval = 3 * time.Second
	// clockTolerance allows for a server that counts whole seconds.
	clockTolerance = time.Second
	// MinSpan is the shortest span that such a server can tell from no span at all.
	MinSpan = 2 * clockTolerance

	// maxBlocks and maxWaits limit a whole check to so many runs of a periodic builder, and so many spans and timeouts.
	// A correct server needs half of each. Otherwise one could use up the timeout with each response, or send pages forever.
	maxBlocks = 36
	maxWaits  = 10
)

// Options describe a check.
type Options struct {
	Dial     dialogue.Dialer
	Seed     uint64
	Language phrase.Language

	Span         time.Duration // of the homework; 0: three records make a block
	Timeout      time.Duration // of a response, and of an effect after builderInterval
	StartTimeout time.Duration // until the server listens

	// Failure returns how the server's command has failed; empty: it has not. It is nil if the check did not start the
	// server, which then is not to blame for its absence.
	Failure func() phrase.Text
	OnWait  func(what string, left time.Duration)
}

// Outcome is the result of a check.
type Outcome struct {
	Requirements []testreport.Requirement
	Notes        []string // what the reader should know, although it fails no requirement
	IsNode       bool     // the server is a posnet node
}

// HasConnected reports whether there was a server.
func (o Outcome) HasConnected() bool { return o.Requirements[0].Result == testreport.Met }

// inconclusiveError means that the check cannot continue, through no mistake of the server.
type inconclusiveError struct{ phrase.Text }

func (e inconclusiveError) Error() string { return e.String() }

// Check checks all requirements. When ctx ends, the undecided ones are not checked.
func Check(ctx context.Context, o Options) (outcome Outcome) {
	defer func() { // a server that nothing has foreseen must not end the marking of a class
		if defect := recover(); defect != nil {
			outcome = Skip(o, phrase.Of("posnet has a defect (%v): please report it with this server", defect))
		}
	}()

	limit := o.StartTimeout + maxBlocks*builderInterval + maxWaits*(o.Span+o.Timeout)
	tooSlow := inconclusiveError{phrase.Of("the check took more than %v: speed up the server, or increase --timeout", limit)}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, tooSlow)
	defer cancel()

	f := newFindings(table(o.Span))
	l := &ledger{accounts: map[string]bool{}}
	d := &driver{
		options: o, ledger: l, findings: f, sequence: newSequence(o.Seed, l),
		client: dialogue.NewClient(o.Dial, o.Timeout, f.slip),
	}
	defer d.client.Close()

	(&session{driver: d}).play(ctx)

	_, isReported := d.client.RepeatedResponse()
	if message := d.client.Unsolicited(); message != "" && !isReported {
		f.notes = append(f.notes, phrase.Of("the check has ignored an unsolicited message: %s", message))
	}

	outcome = Outcome{Requirements: f.results(o.Language), IsNode: d.isNode}
	for _, note := range f.notes {
		outcome.Notes = append(outcome.Notes, note.In(o.Language))
	}
	return outcome
}

// Skip returns the outcome of a check that cannot begin.
func Skip(o Options, reason phrase.Text) Outcome {
	f := newFindings(table(o.Span))
	f.interruption = reason

	return Outcome{Requirements: f.results(o.Language)}
}

// session runs the steps of a check, and decides after an error which of them can still run.
type session struct {
	*driver
	hasEnded bool // no further request is of use
}

// play leaves the requests for the end that most often crash a server.
func (s *session) play(ctx context.Context) {
	o := &operations{driver: s.driver}

	s.step(ctx, connect, o.connect)
	hasPool := s.step(ctx, pool, o.checkPool)
	hasBlocks := s.step(ctx, blocks, o.checkBlocks)
	hasMerge := s.step(ctx, merge, o.checkMerge)

	if hasPool && hasBlocks && hasMerge && s.step(ctx, pooled, o.checkPooled) {
		if s.options.Span > 0 {
			s.step(ctx, build, newSpanRule(s.driver).play)
		} else {
			s.step(ctx, build, newCountRule(s.driver).play)
		}

		s.checkResponseCount()
		s.checkTimes()
		s.checkHashes()
		s.step(ctx, start, s.checkStart)
		s.step(ctx, blocks, o.checkOptionalStart)
	}

	if hasMerge {
		s.step(ctx, missing, o.checkError)
	}
}

// step reports whether a step has run to its end.
func (s *session) step(ctx context.Context, subject string, run func(context.Context) error) bool {
	if s.hasEnded {
		return false
	}

	s.subject = subject
	err := run(ctx)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}

	m, isMistake := errors.AsType[*dialogue.Mistake](err)
	inconclusive, isInconclusive := errors.AsType[inconclusiveError](err)
	switch {
	case err == nil:
		return true
	case isMistake:
		s.blame(m)
	case errors.Is(err, errStalled):
		s.findings.culprit = s.findings.latest
	case isInconclusive:
		s.interrupt(inconclusive.Text)
	default:
		s.interrupt(phrase.Of("the check was interrupted"))
	}
	return false
}

// blame finds the requirement of a request that has no result. A response that is wrong belongs to its operation. A
// server that hangs or crashes has more likely failed on what the check did before.
func (s *session) blame(m *dialogue.Mistake) {
	isServerLost := m.Cause == dialogue.NotListening || m.Cause == dialogue.Unanswered || m.Cause == dialogue.NoWebsocket

	name := s.subject
	if !isServerLost && m.Op != "" && name != start {
		name = m.Op
	}

	// A server that is lost after another mistake has ended the sequence may well be lost through that one.
	isConsequence := isServerLost && s.findings.culprit != ""
	if first, isKnown := s.findings.slips[m.Cause]; isKnown {
		name = first
	} else if !isConsequence {
		s.findings.fail(name, findingOf(m, s.client.Transcript(1)))
	}

	if s.findings.culprit == "" {
		s.findings.culprit = name
	}

	isUnintelligible := name == pool && m.Cause != dialogue.ErrorStatus // all other responses would be so, too
	s.hasEnded = isServerLost || isUnintelligible
}

func (s *session) interrupt(reason phrase.Text) {
	s.findings.interruption = reason
	s.hasEnded = true
}

func runAll(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}
