package commands

import (
	"errors"

	"github.com/posnet/posnet/internal/localnet/admin"
)

// errOverlap fails the tests. To let their processes take turns would fail them, too, because runners limit the time of a hook.
var errOverlap = errors.New("several test processes use this network at once, and a revert would undo the work of another: " +
	"run one at a time (go test -p 1, pytest without -n, node --test --test-concurrency=1, vitest --no-file-parallelism, " +
	"jest --runInBand), or run the tests without posnet up, so that each process starts its own network")

// testProcesses decides whether a revert could undo the work of a test process that has not asked for it.
type testProcesses struct {
	attached map[string]*testProcess // by admin.Attachment.Process

	// hasLastingChanges means that a process whose changes must stay, such as a script that seeds the chain, has ended
	// while others were attached. Their checkpoints can be older than those changes.
	hasLastingChanges bool
}

type testProcess struct {
	helpers     int
	acceptsUndo bool // a suite of it has ended, and does not keep its changes
}

func (p *testProcesses) add(a admin.Attachment) {
	if len(p.attached) == 0 {
		*p = testProcesses{attached: map[string]*testProcess{}}
	}
	if p.attached[a.Process] == nil {
		p.attached[a.Process] = &testProcess{}
	}

	p.attached[a.Process].helpers++
}

// endSuite precedes the removal of a suite's helper.
func (p *testProcesses) endSuite(a admin.Attachment, departure admin.Departure) {
	p.attached[a.Process].acceptsUndo = departure != admin.DepartureKeep
}

func (p *testProcesses) remove(a admin.Attachment) {
	process := p.attached[a.Process]
	if process.helpers--; process.helpers > 0 {
		return
	}

	delete(p.attached, a.Process)
	p.hasLastingChanges = len(p.attached) > 0 && (p.hasLastingChanges || !process.acceptsUndo)
}

// checkRevert judges the revert of a test or a user.
func (p *testProcesses) checkRevert() error {
	if p.hasLastingChanges || len(p.attached) > 1 {
		return errOverlap
	}
	return nil
}

// checkFinalRevert judges the revert after the last suite, which undoes the changes of all suites.
func (p *testProcesses) checkFinalRevert() error {
	for _, process := range p.attached {
		if !process.acceptsUndo {
			return errOverlap
		}
	}

	if p.hasLastingChanges {
		return errOverlap
	}
	return nil
}
