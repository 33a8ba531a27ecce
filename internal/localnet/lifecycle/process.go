// Package lifecycle decides when the process of a validator on this host starts, stops and restarts, and when the
// validator loses its data or its keys. It is pure: the supervisor and the commands gather the facts, and act.
package lifecycle

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// Validator is the state of a validator's process.
type Validator struct {
	watch.Node
	// IsSupervised is true from a start until a stop. That includes the delay after an exit, in which there is no PID.
	// A second supervisor would run a second process with the same key.
	IsSupervised bool
}

// Action is what the driver does with a validator.
type Action int

// The actions.
const (
	Leave       Action = iota // it stays as it is
	Run                       // start a supervisor; it has none
	Restart                   // end its supervisor if it has one, and start another
	Halt                      // stop it gracefully
	UpdatePeers               // its process continues with the planned peers
	ReplaceKeys               // plan the network again, which starts it with new keys
)

// OnManifest returns the action for a validator after a manifest was planned: Halt, UpdatePeers, Run or Leave.
// Restarts are left to the control loop.
func OnManifest(spec *v1alpha1.PosNetworkSpec, v Validator) Action {
	switch {
	case spec.Hibernate:
		return Halt
	case v.IsSupervised:
		return UpdatePeers
	case v.Stopped:
		return Leave
	}
	return Run
}

// OnStart returns the action for a request to start a validator: ReplaceKeys, Leave or Restart.
func OnStart(spec *v1alpha1.PosNetworkSpec, v Validator, files Files) (Action, error) {
	switch {
	case spec.Hibernate:
		return Leave, fmt.Errorf("cannot start %s: the network is hibernated: set spec.hibernate to false", v.Name)
	case !files.HasKeys && !spec.Paused: // to plan a paused network would apply the edits that it holds back
		return ReplaceKeys, nil
	case v.PID != 0:
		return Leave, nil
	}
	return Restart, nil
}

// CheckWipe returns an error unless the data of a validator may be deleted.
func CheckWipe(v Validator) error {
	if v.IsSupervised {
		return fmt.Errorf("cannot wipe %s while it runs: stop it first", v.Name)
	}
	return nil
}

// NeedsLastHeight reports whether a validator is a running archive, whose next block other nodes can prune once it stops.
func NeedsLastHeight(v Validator, nodes []watch.Node) bool {
	prunes := func(n watch.Node) bool { return !n.IsArchive }

	return v.IsSupervised && v.IsArchive && slices.ContainsFunc(nodes, prunes)
}
