// Package suspend holds processes still for a moment. Unlike after a restart, they keep their memory and their connections.
package suspend

import "errors"

// ErrUnavailable means that no process was suspended: this host lacks the signals, or a shell for the watchdog.
var ErrUnavailable = errors.New("cannot suspend processes")

// Process is a child of this process.
type Process struct {
	PID int
	// HasOwnGroup includes all of its process group, such as the node that a script has started.
	HasOwnGroup bool
}
