package requirements

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

func TestCheckRunsTheStepsThatAMistakeLeavesPossible(t *testing.T) {
	const unwritten = `{"status":501}`

	for name, test := range map[string]struct {
		server     func(*student)
		met, unmet string
	}{
		"the skeleton":       {all(responding(blocks, unwritten), responding(merge, unwritten)), "connect pool", "blocks merge"},
		"no pool":            {responding(pool, unwritten), "connect blocks merge error", pool},
		"no blocks":          {responding(blocks, unwritten), "connect pool merge error", blocks},
		"no merge":           {responding(merge, unwritten), "connect pool blocks", merge},
		"an unreadable pool": {responding(pool, "Hi"), connect, pool},
		"unreadable blocks":  {responding(blocks, "Hi"), "connect pool merge error", blocks},
		"a hanging server":   {responding(blocks), "connect pool", blocks},
		"a lost record":      {forgetRecords, "connect pool blocks merge error", pooled},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newStudent(0)
			test.server(s)
			o, _ := check(t.Context(), s, 1)

			isMet := func(r testreport.Requirement) bool { return r.Result == testreport.Met }
			expectText(t, name+", met", strings.Join(names(o, isMet), " "), test.met)
			expectText(t, name+", not met", strings.Join(names(o, isUnmet), " "), test.unmet)
			expectText(t, name+", blocker", find(o, pay).BlockedBy, strings.Fields(test.unmet)[0])

			if !o.HasConnected() || o.IsNode || len(o.Notes) > 0 {
				t.Errorf("%s: got %+v", name, o)
			}
		})
	}
}

func TestOutcomeNamesANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStudent(0)
		all(paging, responding("status", `{"status":200,"response":{"networkId":"ab"}}`), responding(merge, `{"status":403}`))(s)

		if o, _ := check(t.Context(), s, 1); !o.IsNode || len(o.Notes) != 1 {
			t.Errorf("got %v with the notes %q", o.IsNode, o.Notes)
		}
	})
}

func TestAbsentServerIsBlamedOnlyIfTheCheckStartedIt(t *testing.T) {
	failing := func(cause dialogue.Cause) dialogue.Dialer {
		return func(context.Context) (dialogue.Socket, error) {
			return nil, &dialogue.Mistake{Cause: cause, Problem: phrase.Verbatim(string(cause))}
		}
	}
	hanging := func(ctx context.Context) (dialogue.Socket, error) {
		<-ctx.Done()
		return failing(dialogue.NoWebsocket)(ctx)
	}
	panicking := func(context.Context) (dialogue.Socket, error) { panic("unforeseen") }

	isRunning := func() phrase.Text { return phrase.Text{} }
	hasExited := func() phrase.Text { return phrase.Verbatim("exit status 1") }

	for name, test := range map[string]struct {
		dial    dialogue.Dialer
		failure func() phrase.Text
		result  testreport.Result
		reason  string
	}{
		"the user starts it":   {failing(dialogue.NotListening), nil, testreport.NotChecked, "no server is at the URL after 1s…"},
		"it does not listen":   {failing(dialogue.NotListening), isRunning, testreport.NotMet, "no server is at the URL after 1s…"},
		"it has exited":        {failing(dialogue.NotListening), hasExited, testreport.NotMet, "exit status 1"},
		"it has no websocket":  {failing(dialogue.NoWebsocket), nil, testreport.NotMet, "no websocket"},
		"the check has a flaw": {panicking, isRunning, testreport.NotChecked, "posnet has a defect (unforeseen)…"},

		// The start, 36 runs of the builder, and ten spans and timeouts.
		"the check is too long": {hanging, isRunning, testreport.NotChecked, "the check took more than 5m59s…"},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := Check(t.Context(), Options{
				Dial: test.dial, Failure: test.failure, OnWait: func(string, time.Duration) {},
				Span: 20 * time.Second, Timeout: 5 * time.Second, StartTimeout: time.Second,
			})

			expectText(t, name, find(o, connect).Reason, test.reason)
			if find(o, connect).Result != test.result || o.HasConnected() {
				t.Errorf("%s: got %+v", name, find(o, connect))
			}
		})
	}
}

func TestFailedRequestIsBlamedOnOneRequirement(t *testing.T) {
	for _, test := range []struct {
		name, subject, op string
		cause             dialogue.Cause
		prepare           func(*findings)

		failed, culprit string
		hasEnded        bool
	}{
		{"a wrong response belongs to its operation", build, blocks, dialogue.Malformed, nil, "blocks: ", blocks, false},
		{"or to start", start, blocks, dialogue.ErrorStatus, nil, "start: ", start, false},
		{"or to the step that has no operation", missing, "", dialogue.ErrorStatus, nil, "error: ", missing, false},
		{"a hang belongs to the step", build, pool, dialogue.Unanswered, nil, "build: ", build, true},
		{"so does a crash", build, pool, dialogue.NotListening, nil, "build: ", build, true},
		{"and a lost websocket", build, pool, dialogue.NoWebsocket, nil, "build: ", build, true},
		{"a known slip fails nothing more", build, merge, dialogue.Disconnected,
			func(f *findings) { f.slips[dialogue.Disconnected] = blocks }, "", blocks, false},
		{"nor does a crash after a stall", start, blocks, dialogue.NotListening, func(f *findings) { f.culprit = build }, "", build, true},
		{"a wrong response after one does", start, blocks, dialogue.Malformed,
			func(f *findings) { f.culprit = build }, "start: ", build, false},
	} {
		s := &session{driver: newDriver(Options{})}
		if test.prepare != nil {
			test.prepare(s.findings)
		}

		isComplete := s.step(t.Context(), test.subject, func(context.Context) error {
			return &dialogue.Mistake{Op: test.op, Cause: test.cause}
		})

		expectText(t, test.name, s.failures(), test.failed)
		if isComplete || s.findings.culprit != test.culprit || s.hasEnded != test.hasEnded {
			t.Errorf("%s: the culprit is %q, and ended is %v", test.name, s.findings.culprit, s.hasEnded)
		}
	}
}

func TestInterruptionEndsTheCheckWithoutBlame(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()

	s := &session{driver: newDriver(Options{})}
	if !s.step(ctx, connect, func(context.Context) error { return nil }) {
		t.Error("a finished step does not count")
	}

	s.step(ctx, pool, func(context.Context) error { return &dialogue.Mistake{Cause: dialogue.Disconnected} })
	s.step(ctx, blocks, func(context.Context) error {
		t.Error("the next step runs")
		return errors.ErrUnsupported
	})

	expectText(t, "findings", s.failures(), "")
	expectText(t, "reason", resultOf(s.findings, pool).Reason, "the check was interrupted")
}
