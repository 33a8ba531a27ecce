// Package agreement checks several servers against the second lab, docs/lab2.md.
//
// The servers need agree only eventually, and in any way. So no single observation is a mistake. The check polls all
// servers until they show what a requirement demands, and have stopped changing. It reports a difference only after
// that has lasted longer than a right server can need.
//
// A requirement has one or more steps, and ends at its first mistake. The check then restarts all servers, so that each requirement
// is judged by itself.
package agreement

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// Servers is the number of servers in the assignment.
const Servers = 3

// Control starts and disturbs the servers.
type Control interface {
	// Start starts a stopped server without data. An error is no mistake of the server.
	Start(server int) error
	// Stop returns the end of the server's output.
	Stop(server int) []string
	// Failure returns how the command of a started server has failed; empty: it has not.
	Failure(server int) phrase.Text

	AwaitLinks(context.Context)
	Hold() (release func())
	// BreakHandshakes closes all connections, and lets the next handshake of each link fail.
	BreakHandshakes() (stop func())
	Cut() (heal func())
}

// Options describe a check.
type Options struct {
	Servers int // at least three
	Dial    func(ctx context.Context, server int) (dialogue.Socket, error)
	Control Control // nil: the user runs the servers

	Seed         uint64 // selects which server gets which record
	Language     phrase.Language
	Timeout      time.Duration // of a response, and of an effect after a run of the builder
	StartTimeout time.Duration // until a server listens

	OnWait func(what string, left time.Duration)
}

// inconclusiveError means that the check cannot continue, through no mistake of the servers.
type inconclusiveError struct{ phrase.Text }

func (e inconclusiveError) Error() string { return e.String() }

// bypassError means that the servers escape the check's control. Nothing that it has seen then says how they agree.
type bypassError struct{ phrase.Text }

func (e bypassError) Error() string { return e.String() }

// Check checks all requirements. When ctx ends, the undecided ones are not checked.
func Check(ctx context.Context, o Options) (outcome requirements.Outcome) {
	defer func() { // a server that nothing has foreseen must not end the marking of a class
		if defect := recover(); defect != nil {
			outcome = Skip(o, phrase.Of("posnet has a defect (%v): please report it with this server", defect))
		}
	}()

	s := newSession(o)
	defer s.closeClients()

	var obstacle error
	for _, r := range table(o) {
		result := r.result(o.Language)

		switch culprit, isBlocked := s.blocker(r, outcome.Requirements); {
		case obstacle != nil:
		case isBlocked:
			block(&result, culprit, o.Language)
		default:
			obstacle = s.play(ctx, r, &result)
			if culprit, ok := origin(outcome.Requirements, r.follows...); ok && result.Result == testreport.NotMet {
				result = r.result(o.Language)
				block(&result, culprit, o.Language)
			}
		}

		if bypass, ok := errors.AsType[bypassError](obstacle); ok {
			return Skip(o, bypass.Text)
		}
		if obstacle != nil {
			result.Reason = explain(obstacle, o.Language)
		}
		outcome.Requirements = append(outcome.Requirements, result)
		s.chargeDuplicate(outcome.Requirements)
	}

	for _, note := range s.notes() {
		outcome.Notes = append(outcome.Notes, note.In(o.Language))
	}
	return outcome
}

// notes returns what the marks do not show.
func (s *session) notes() (notes []phrase.Text) {
	if s.options.Control == nil {
		notes = append(notes, phrase.Of("with URLs, the check cannot force races, and leaves out return and partition: "+
			"for a mark, let it start the servers with --servers 3"))
	}

	for server, client := range s.clients {
		if message := client.Unsolicited(); message != "" {
			return append(notes, phrase.Of("server %d has sent a client a message that is no response, "+
				"although the assignment forbids that: %s", server, message))
		}
	}
	return notes
}

// Skip returns the outcome of a check that decides nothing.
func Skip(o Options, reason phrase.Text) (outcome requirements.Outcome) {
	for _, r := range table(o) {
		result := r.result(o.Language)
		result.Reason = explain(inconclusiveError{reason}, o.Language)
		outcome.Requirements = append(outcome.Requirements, result)
	}

	return outcome
}

func explain(obstacle error, l phrase.Language) string {
	if inconclusive, ok := errors.AsType[inconclusiveError](obstacle); ok {
		return printable.Escape(inconclusive.In(l))
	}
	return phrase.Of("the check was interrupted").In(l)
}

// play decides a requirement. An error keeps it from being checked, and all later ones.
func (s *session) play(ctx context.Context, r requirement, result *testreport.Requirement) error {
	err := s.playSteps(ctx, r)

	m, isMistake := errors.AsType[*mistake](err)
	switch {
	case err == nil:
		result.Result = testreport.Met
	case ctx.Err() != nil:
		return ctx.Err()
	case isMistake:
		s.report(m, result)
	default:
		return err
	}
	return nil
}

func (s *session) playSteps(ctx context.Context, r requirement) error {
	s.begin(r.name, r.steps[0])
	if err := s.prepare(ctx, r); err != nil {
		return err
	}

	for _, current := range r.steps {
		s.begin(r.name, current)
		if err := current.play(script{s}, ctx); err != nil {
			return err
		}
	}
	return nil
}

// blocker returns the mistake that makes it pointless to try a requirement. Servers that the check does not control
// are in an unknown state after any mistake.
func (s *session) blocker(r requirement, earlier []testreport.Requirement) (culprit string, isBlocked bool) {
	needs := []string{connect, blocks}
	if s.options.Control == nil {
		needs = append(needs, r.follows...)
	}

	return origin(earlier, needs...)
}

// origin returns the first mistake that has kept one of the named requirements from being met.
func origin(results []testreport.Requirement, names ...string) (culprit string, ok bool) {
	for _, r := range results {
		switch {
		case !slices.Contains(names, r.Name):
		case r.Result == testreport.NotMet:
			return r.Name, true
		case r.BlockedBy != "":
			return r.BlockedBy, true
		}
	}

	return "", false
}

func block(result *testreport.Requirement, culprit string, l phrase.Language) {
	result.BlockedBy = culprit
	result.Reason = phrase.Of("needs %q", culprit).In(l)
}
