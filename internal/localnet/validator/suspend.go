package validator

import "errors"

// A suspended process stands still for a moment. Unlike after a restart, it keeps its memory and its connections.

// ErrCannotSuspend means that no process was suspended: this host lacks the signals, or a shell for the watchdog.
var ErrCannotSuspend = errors.New("cannot suspend processes")

// Suspendable is a child of this process.
type Suspendable struct {
	PID int
	// HasOwnGroup includes all of its process group, such as the node that a script has started.
	HasOwnGroup bool
}
