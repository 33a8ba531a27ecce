package commands

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/localnet/admin"
)

// helperList has the processes whose helpers for tests are attached to the network. It is safe for concurrent use.
type helperList struct {
	mu        sync.Mutex
	processes testProcesses
}

// with calls f while no helper attaches or detaches.
func (l *helperList) with(f func(*testProcesses)) {
	l.mu.Lock()
	defer l.mu.Unlock()

	f(&l.processes)
}

// attachmentDriver lets the network end as the suites that share it have found it. They end in any order, and one must not
// undo the preparation of another that still runs. So the network goes back when the last one ends.
type attachmentDriver struct {
	checkpoints *checkpointDriver

	mu         sync.Mutex // is held during a save or a revert, so that no suite begins in between
	openSuites int
	origins    []*origin // oldest first
}

// origin is the network before a suite has prepared it.
type origin struct {
	admin.Checkpoint
	hasTurns bool
}

// attach is an admin.AttachFunc.
func (d *attachmentDriver) attach(
	ctx context.Context, a admin.Attachment,
) (result admin.AttachmentResult, detach func(admin.Departure) admin.AttachmentResult) {
	var found *origin
	if a.IsSuite {
		found, result.Warnings = d.beginSuite(ctx)
	}
	helpers := &d.checkpoints.helpers
	helpers.with(func(p *testProcesses) { p.add(a) })

	return result, func(departure admin.Departure) (result admin.AttachmentResult) {
		defer helpers.with(func(p *testProcesses) { p.remove(a) })
		if !a.IsSuite {
			return result
		}

		helpers.with(func(p *testProcesses) { p.endSuite(a, departure) })
		if err := d.endSuite(found, departure); err != nil {
			result.Error = fmt.Sprintf("the network has not gone back to its state before the tests: %v", err)
			d.checkpoints.Journal.Notice(d.checkpoints.Name, result.Error) // a test program may ignore the result
		}
		return result
	}
}

func (d *attachmentDriver) beginSuite(ctx context.Context) (_ *origin, warnings []string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	saved, err := d.checkpoints.Save(ctx, "")
	if err != nil {
		saved.Warnings = []string{fmt.Sprintf("the changes of this suite may stay in the network: %v", err)}
	}

	found := &origin{Checkpoint: saved.Checkpoint}
	d.origins = append(d.origins, found)
	d.openSuites++
	return found, saved.Warnings
}

func (d *attachmentDriver) endSuite(found *origin, departure admin.Departure) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	found.hasTurns = departure == admin.DepartureRevert
	d.openSuites--
	if d.openSuites > 0 {
		return nil
	}

	origins := slices.DeleteFunc(d.origins, d.isDeleted)
	d.origins = nil
	ctx := d.checkpoints.lifetime

	// No process waits for the end of a lost suite, so a revert could undo the work of the next command.
	oldest := slices.IndexFunc(origins, func(o *origin) bool { return o.hasTurns })
	if oldest >= 0 && departure != admin.DepartureLost {
		name := origins[oldest].Name
		if _, err := d.checkpoints.revertIf(ctx, name, (*testProcesses).checkFinalRevert); err != nil {
			return fmt.Errorf("checkpoint %s: %w", name, err)
		}
	}

	for _, o := range origins {
		if err := d.checkpoints.Delete(ctx, o.Name); err != nil {
			return err
		}
	}
	return nil
}

// isDeleted reports whether a test or a reset has deleted a checkpoint. Another one can then have its name.
func (d *attachmentDriver) isDeleted(o *origin) bool {
	return !slices.ContainsFunc(d.checkpoints.store.List().Checkpoints, func(c admin.Checkpoint) bool {
		return c.Name == o.Name && c.Time.Equal(o.Time)
	})
}
