package validator

import (
	"errors"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/genesis"
)

// kindOf returns how the supervisor treats an error.
func kindOf(err error) string {
	start, isStartError := errors.AsType[StartError](err)
	switch {
	case err == nil:
		return "success"
	case !isStartError:
		return "crash"
	case start.IsPortTaken():
		return "port taken"
	}
	return "start error"
}

func TestIsCleanStop(t *testing.T) {
	for name, tt := range map[string]struct {
		exit exit
		want bool
	}{
		"success with other output": {exit{code: 0, reason: "bye"}, true},
		"signal":                    {exit{code: -1, reason: "bye"}, true},
		"code without a reason":     {exit{code: 143}, true},
		"error":                     {exit{code: 1, reason: "cannot flush"}, false},
	} {
		if got := tt.exit.isCleanStop(); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestExplain(t *testing.T) {
	for name, tt := range map[string]struct {
		exit       exit
		kind, text string
	}{
		"unrequested success": {exit{status: "exit status 0"}, "crash", "exit status 0"},
		"failure":             {exit{code: exitFailed, status: "exit status 1", reason: "disk full"}, "crash", "disk full"},
		"failed start":        {exit{code: exitNotReady, reason: "no keys"}, "start error", "no keys"},
		"taken port":          {exit{code: exitPortTaken, reason: "port 1"}, "port taken", "port 1"},
	} {
		if err := tt.exit.explain(); kindOf(err) != tt.kind || err.Error() != tt.text {
			t.Errorf("%s: got the %s %v", name, kindOf(err), err)
		}
	}
}

func TestExplainExitOfProgram(t *testing.T) {
	tooOld := genesis.ErrProtocolVersion.Error() + ": 9: upgrade"

	for name, tt := range map[string]struct {
		exit         exit
		hasResponded bool
		kind, suffix string
	}{
		"it has responded":        {exit{code: 1, reason: "oops"}, true, "crash", "program mine: STATUS: oops"},
		"it has logged its start": {exit{code: 1, hasLoggedStart: true}, false, "crash", "program mine: STATUS"},
		"it ends without error":   {exit{reason: "hello"}, true, "crash", "program mine: STATUS"},
		"it never ran":            {exit{code: 1, reason: "oops"}, false, "start error", "at its start: STATUS: oops"},
		"it is no node":           {exit{}, false, "start error", "it must be a build of cmd/node"},
		"it rejects the flags":    {exit{code: 2, reason: "unknown flag --genesis"}, false, "start error", "it must be a build of cmd/node"},
		"its port is taken":       {exit{code: 1, reason: "another program"}, false, "port taken", "another program"},
		"it lacks the protocol":   {exit{code: 1, reason: tooOld}, false, "start error", "a lower spec.protocolVersion"},
	} {
		tt.exit.status = "STATUS"
		p := Program{Path: "mine", HasResponded: func() bool { return tt.hasResponded }}

		if err := p.explainExit(tt.exit); kindOf(err) != tt.kind || !strings.HasSuffix(err.Error(), tt.suffix) {
			t.Errorf("%s: got the %s %v", name, kindOf(err), err)
		}
	}
}
