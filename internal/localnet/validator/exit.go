package validator

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/node/genesis"
)

// exit is how a process has ended.
type exit struct {
	code           int    // -1 after a signal
	status         string // such as "exit status 1"
	reason         string // see logs.StderrWriter.ExitReason
	hasLoggedStart bool
}

// isCleanStop reports whether a graceful shutdown has succeeded. The code is -1 if the signal has arrived before the
// process had a handler.
func (e exit) isCleanStop() bool { return e.code <= 0 || e.reason == "" }

// explain returns the error for the exit of a stock node.
func (e exit) explain() error {
	reason := errors.New(cmp.Or(e.reason, e.status))
	switch e.code {
	case exitPortTaken:
		return StartError{oserror.AddressInUseError(reason.Error())}
	case exitNotReady:
		return StartError{reason}
	}
	return reason
}

func (p Program) explainExit(e exit) error {
	text := e.status
	if e.code > 0 && e.reason != "" { // otherwise, the line is only something that it has printed
		text += ": " + e.reason
	}
	if e.hasLoggedStart || p.HasResponded() {
		return fmt.Errorf("program %s: %s", p.Path, text)
	}

	if _, versions, isTooOld := strings.Cut(e.reason, genesis.ErrProtocolVersion.Error()+": "); isTooOld {
		versions, _, _ = strings.Cut(versions, ": ") // the advice that follows is for a network that has to stay
		return StartError{fmt.Errorf("program %s is too old for the genesis: %s: "+
			"use a newer build, or start a new chain with a lower spec.protocolVersion", p.Path, versions)}
	}

	if e.code == 0 || strings.Contains(e.reason, "--genesis") {
		text += ": it must be a build of cmd/node"
	}

	text = fmt.Sprintf("program %s exited at its start: %s", p.Path, text)
	if reportsTakenPort(e.reason) {
		return StartError{oserror.AddressInUseError(text)}
	}
	return StartError{errors.New(text)}
}

// reportsTakenPort reads the exit reason of cmd/node, which exits with code 1 after any error.
func reportsTakenPort(reason string) bool { return strings.Contains(reason, "another program") }
