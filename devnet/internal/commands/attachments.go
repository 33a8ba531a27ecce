package commands

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/localnet"
)

// overlapWarning is no error, because suites that only read pass in parallel processes. To let the processes take turns
// would also fail such suites, whose runners limit the time of a hook.
const overlapWarning = "several test processes use this network at once, and a revert of one undoes the work of the others: " +
	"run one at a time (go test -p 1, pytest without -n, node --test --test-concurrency=1, vitest --no-file-parallelism, " +
	"jest --runInBand), or run the tests without posnet up, so that each process starts its own network"

// helperList has the helpers for tests that are attached to the network. It is safe for concurrent use.
type helperList struct {
	mu      sync.Mutex
	helpers []*attachedHelper
}

type attachedHelper struct {
	process    string
	hasOverlap bool // the network was reverted while another process was attached, too
}

func (l *helperList) add(process string) *attachedHelper {
	l.mu.Lock()
	defer l.mu.Unlock()

	h := &attachedHelper{process: process}
	l.helpers = append(l.helpers, h)
	return h
}

func (l *helperList) remove(h *attachedHelper) (hasOverlap bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.helpers = slices.DeleteFunc(l.helpers, func(other *attachedHelper) bool { return other == h })
	return h.hasOverlap
}

// noteRevert reports whether this revert or an earlier one may have undone the work of an attached process, and whether it is the first.
func (l *helperList) noteRevert() (hasOverlap, isFirst bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	hadOverlap := slices.ContainsFunc(l.helpers, func(h *attachedHelper) bool { return h.hasOverlap })
	if !slices.ContainsFunc(l.helpers, func(h *attachedHelper) bool { return h.process != l.helpers[0].process }) {
		return hadOverlap, false
	}

	for _, h := range l.helpers {
		h.hasOverlap = true
	}
	return true, !hadOverlap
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
	localnet.Checkpoint
	hasTurns bool
}

// attach is a localnet.AttachFunc.
func (d *attachmentDriver) attach(
	ctx context.Context, a localnet.Attachment,
) (result localnet.AttachmentResult, detach func(localnet.Departure) localnet.AttachmentResult) {
	var found *origin
	if a.IsSuite {
		found, result.Warnings = d.beginSuite(ctx)
	}
	helper := d.checkpoints.helpers.add(a.Process)

	return result, func(departure localnet.Departure) (result localnet.AttachmentResult) {
		if a.IsSuite {
			if err := d.endSuite(found, departure); err != nil {
				result.Error = fmt.Sprintf("the network has not gone back to its state before the tests: %v", err)
			}
		}

		if d.checkpoints.helpers.remove(helper) {
			result.Warnings = []string{overlapWarning}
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

func (d *attachmentDriver) endSuite(found *origin, departure localnet.Departure) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	found.hasTurns = departure == localnet.DepartureRevert
	d.openSuites--
	if d.openSuites > 0 {
		return nil
	}

	origins := slices.DeleteFunc(d.origins, d.isDeleted)
	d.origins = nil
	ctx := d.checkpoints.lifetime

	// No process waits for the end of a lost suite, so a revert could undo the work of the next command.
	oldest := slices.IndexFunc(origins, func(o *origin) bool { return o.hasTurns })
	if oldest >= 0 && departure != localnet.DepartureLost {
		if _, err := d.checkpoints.Revert(ctx, origins[oldest].Name); err != nil {
			return err
		}
		d.checkpoints.noteOverlap()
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
	return !slices.ContainsFunc(d.checkpoints.store.List().Checkpoints, func(c localnet.Checkpoint) bool {
		return c.Name == o.Name && c.Time.Equal(o.Time)
	})
}
