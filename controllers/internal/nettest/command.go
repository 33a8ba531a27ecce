package nettest

import (
	"strings"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
)

// commandLease follows testrun.CommandAnnotation. As in leader election, its age counts from when this process saw
// it change, so the clock of the client does not matter.
type commandLease struct {
	test      apitypes.UID
	value     string
	changedAt time.Time
	nextPoll  time.Time // the first that ended after the change; it can have begun before
}

// observe returns the state of a test's command at the beginning of the last poll.
func (l *commandLease) observe(t *v1alpha1.PosTest, now, polledAt time.Time) testrun.CommandState {
	if value := t.Annotations[testrun.CommandAnnotation]; l.test != t.UID || l.value != value {
		*l = commandLease{test: t.UID, value: value, changedAt: now}
	}
	if l.nextPoll.Before(l.changedAt) {
		l.nextPoll = polledAt
	}

	word, _, _ := strings.Cut(l.value, " ")
	switch state := testrun.CommandState(word); {
	case state == testrun.CommandExited && polledAt.After(l.nextPoll):
		return testrun.CommandExited
	case state == testrun.CommandExited, state == testrun.CommandRunning && now.Sub(l.changedAt) < testrun.CommandTTL:
		return testrun.CommandRunning
	}
	return testrun.CommandNone
}
