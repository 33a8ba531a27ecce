package cluster

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/nettest"
)

// renewInterval lets several renewals fail before the lease expires.
const renewInterval = nettest.CommandTTL / 6

// commandLease reports the state of the user's command to the operator, which delays the verdict of one test for it.
type commandLease struct {
	cluster *cluster
	test    string
	errs    io.Writer

	state     nettest.CommandState // of the last attempt
	sentAt    time.Time
	hasWarned bool
}

// renew writes the state if it has changed or is old. An error does not end the test, because the user may lack
// the permission. The report then says that the checks did not wait.
func (l *commandLease) renew(ctx context.Context, state nettest.CommandState) {
	if state == nettest.CommandNone || state == l.state && time.Since(l.sentAt) < renewInterval {
		return
	}
	l.state = state
	l.sentAt = time.Now()

	value := string(state)
	if state == nettest.CommandRunning {
		value += " at " + l.sentAt.UTC().Format(time.RFC3339)
	}

	patch := fmt.Sprintf(`--patch={"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationCommand, value)
	_, err := l.cluster.output(ctx, "patch", testResource, l.test, fieldManager, "--type=merge", patch)
	if err != nil && ctx.Err() == nil && !l.hasWarned {
		l.hasWarned = true
		test.Warn(output.Escaping(l.errs), fmt.Sprintf("test %s may end before the command: %v", l.test, err))
	}
}
