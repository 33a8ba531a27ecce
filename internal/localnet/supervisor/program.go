package supervisor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// slowStartTime is when the user is warned of a program that does not respond. It keeps running, because it may
// only have much data, or wait in a debugger.
const slowStartTime = 10 * time.Second

// startProbe polls a validator that starts with a program of the user, until it responds. The exit code of such a
// program does not show whether it had started, and its log does so only at some levels.
func (l *launcher) startProbe(ctx context.Context, v *process) (hasResponded func() bool, stop func()) {
	node := v.state().Node
	interval := PollInterval(len(v.config.Peers) + 1)

	ctx, cancel := context.WithCancel(ctx)
	var responded atomic.Bool
	var wg sync.WaitGroup

	wg.Go(func() {
		defer cancel()
		err := wait.PollUntilContextCancel(ctx, interval, false, func(ctx context.Context) (bool, error) {
			return responds(ctx, node), nil
		})
		responded.Store(err == nil)
	})
	wg.Go(func() {
		select {
		case <-ctx.Done():
		case <-time.After(slowStartTime):
			l.Journal.Notice(node.Name, fmt.Sprintf("program %s has not responded at %s for %v: see %s",
				node.Program, node.Address, slowStartTime, l.Journal.InDir("logs", l.Name+"/"+node.Name)))
		}
	})

	return responded.Load, func() {
		cancel()
		wg.Wait()
	}
}

func responds(ctx context.Context, node watch.Node) bool {
	c, err := client.Dial(ctx, node.Address, client.Options{})
	if err != nil {
		return false
	}
	defer c.Close()

	status, err := c.Status(ctx)

	return err == nil && status.Key == node.Key
}

// noticeUnusedPrograms warns if the manifest lacks the validator of a program, such as after a rename.
func (l *launcher) noticeUnusedPrograms(setup *networkSetup) {
	names := topology.ValidatorNames(setup.input.Spec)
	for _, name := range slices.Sorted(maps.Keys(l.programs)) {
		if !slices.Contains(names, name) {
			l.Journal.Notice(name, "the manifest has no validator of this name to run "+l.programs[name])
		}
	}
}

// ProgramNote names the programs of the user for an error, because they are its most likely cause.
func (s *Supervisor) ProgramNote() string {
	if len(s.launcher.programs) == 0 {
		return ""
	}

	return " (" + validator.DescribePrograms(s.launcher.programs) + ")"
}
