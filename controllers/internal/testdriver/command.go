package testdriver

import (
	"strings"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// commandLease follows v1alpha1.AnnotationCommand. As in leader election, its age counts from when this process saw
// it change, so the clock of the client does not matter.
type commandLease struct {
	test      apitypes.UID
	value     string
	changedAt time.Time
	nextPoll  time.Time // the first that ended after the change; it can have begun before
}

// observe returns the state of a test's command at the beginning of the last poll.
func (l *commandLease) observe(t *v1alpha1.PosTest, now, polledAt time.Time) nettest.CommandState {
	if value := t.Annotations[v1alpha1.AnnotationCommand]; l.test != t.UID || l.value != value {
		*l = commandLease{test: t.UID, value: value, changedAt: now}
	}
	if l.nextPoll.Before(l.changedAt) {
		l.nextPoll = polledAt
	}

	word, _, _ := strings.Cut(l.value, " ")
	switch state := nettest.CommandState(word); {
	case state == nettest.CommandExited && polledAt.After(l.nextPoll):
		return nettest.CommandExited
	case state == nettest.CommandExited, state == nettest.CommandRunning && now.Sub(l.changedAt) < nettest.CommandTTL:
		return nettest.CommandRunning
	}
	return nettest.CommandNone
}
