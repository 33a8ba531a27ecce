package livefault

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
)

// evidenceTimeout is how long a command waits for the effect of an equivocation, which takes one vote. After that, its
// result says that there is none yet.
const evidenceTimeout = 5 * time.Second

// Target is a running network, as commands and the live screen use it.
type Target interface {
	// Check returns the lasting harm of a fault, or why it is not allowed. It changes nothing.
	Check(ctx context.Context, fault string) (harm string, err error)
	// Add returns when the nodes have confirmed a fault. After an error, the fault is withdrawn.
	Add(ctx context.Context, fault string, d time.Duration) (v1alpha1.FaultStatus, error)
	// Wipe is Add for the fault wipe, with options. It returns when the nodes are restored.
	Wipe(ctx context.Context, fault string, o WipeOptions) (v1alpha1.FaultStatus, error)
	// List returns the faults that have not ended.
	List(ctx context.Context) ([]v1alpha1.FaultStatus, error)
	// Clear returns when no node has the selected faults.
	Clear(ctx context.Context, faults Selection) error
}

// Lister is the method List of a Target.
type Lister func(context.Context) ([]v1alpha1.FaultStatus, error)

// Await polls until the admitted fault is active, after its requests were stored.
func (a Admission) Await(ctx context.Context, interval time.Duration, list Lister) (v1alpha1.FaultStatus, error) {
	deadline := time.Now().Add(ConfirmTimeout)
	if a.added.Until.Before(deadline) {
		deadline = a.added.Until
	}

	issue := "the status does not list it: check that the operator runs and is of this release"
	for isWaiting := true; isWaiting; isWaiting = time.Now().Before(deadline) && pause.For(ctx, interval) {
		faults, err := list(ctx)
		if err != nil {
			return v1alpha1.FaultStatus{}, err
		}

		switch s := a.added.Find(faults); {
		case s == nil:
		case s.State == v1alpha1.FaultActive:
			return a.awaitEvidence(ctx, interval, list, *s), nil
		case s.State == v1alpha1.FaultRejected:
			return *s, fmt.Errorf("the fault was rejected: %s", s.Message)
		default:
			issue = s.Message
		}
	}

	if a.Harm != "" {
		issue += "; it may have done its harm meanwhile"
	}
	return v1alpha1.FaultStatus{}, fmt.Errorf("the fault was not confirmed, and is withdrawn: %s", issue)
}

// awaitEvidence returns the newest status of an active fault.
func (a Admission) awaitEvidence(ctx context.Context, interval time.Duration, list Lister, s v1alpha1.FaultStatus) v1alpha1.FaultStatus {
	deadline := time.Now().Add(evidenceTimeout)
	for LacksEvidence(&s) && time.Now().Before(deadline) && pause.For(ctx, interval) {
		faults, _ := list(ctx) // the fault is confirmed in any case
		next := a.added.Find(faults)
		if next == nil || next.State != v1alpha1.FaultActive {
			break
		}
		s = *next
	}
	return s
}
