package faults_test

import (
	"fmt"
	"maps"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// lookInterval leaves the processors to the nodes.
const lookInterval = 200 * time.Millisecond

// monitor checks what must hold at all times, whenever the user looks at the network.
type monitor struct {
	t      *testing.T
	shell  *shell
	model  *model
	reader *reader

	addresses addressBook

	halted      view      // in which the next block had no quorum
	haltedSince time.Time // zero: it may have one
	obstacles   []string  // the nodes that were down at the last look, and the faults
}

// look returns the current view. Call it after each change of the model.
func (m *monitor) look() view {
	m.t.Helper()

	v, err := m.reader.read(m.model.frozen)
	if err == nil {
		err = m.addresses.checkNodes(v, m.model.names())
	}
	if err != nil {
		m.t.Fatal(err)
	}

	m.expire() // what still holds now has held during the whole read
	if m.findLeak(v) != nil {
		listed := m.listFaults()
		if err := m.findLeak(v); err != nil {
			m.t.Fatalf("%v; the list has %v", err, listed)
		}
	}
	m.checkEvidence(v)
	m.checkArchives(v)

	switch {
	case !m.model.isHalted(v):
		m.haltedSince = time.Time{}
	case m.haltedSince.IsZero() || v.validators.Height != m.halted.validators.Height:
		m.halted = v
		m.haltedSince = time.Now()
	}

	return v
}

// expire removes the disturbances that have ended without the user. A rollout can replace a frozen process.
func (m *monitor) expire() {
	m.model.faults = filter(m.model.faults, func(f *orderedFault) bool { return time.Now().Before(f.until) })
	maps.DeleteFunc(m.model.frozen, func(_ string, pid int) bool { return syscall.Kill(pid, 0) != nil })

	obstacles := filter(nodeNames, m.model.isDown)
	for _, f := range m.model.faults {
		obstacles = append(obstacles, f.text)
	}

	// Votes outlast their voters. Validators that run one after the other can commit a block, although they are no quorum
	// at any time. So a halt counts only from the last end of an obstacle.
	if len(without(m.obstacles, obstacles)) > 0 {
		m.haltedSince = time.Time{}
	}
	m.obstacles = obstacles
}

// eventually looks at the network until a condition holds.
func (m *monitor) eventually(what string, condition func(view) error) error {
	m.t.Helper()

	for deadline := time.Now().Add(*waitLimit); ; time.Sleep(lookInterval) {
		err := condition(m.look())
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("not within %v: %s: %w", *waitLimit, what, err)
		}
	}
}

// await is like eventually, but ends the test after an error.
func (m *monitor) await(what string, condition func(view) error) {
	m.t.Helper()

	if err := m.eventually(what, condition); err != nil {
		m.t.Fatal(err)
	}
}

// findLeak returns an error for a block that the faults rule out. One that was built before them may still be decided.
func (m *monitor) findLeak(v view) error {
	if !m.haltedSince.IsZero() && m.model.isHalted(m.halted) {
		b, exists := m.reader.history.block(m.halted.validators.Height)
		if exists && types.Time(b.Timestamp).Std().After(m.haltedSince) {
			return fmt.Errorf("block %d was built and committed while the faults left no quorum", b.Index)
		}
	}

	for _, f := range m.model.certainFaults() {
		for name, node := range v.nodes {
			if i := slices.IndexFunc(node.newBlocks, func(b message.Block) bool { return f.forbids(name, b) }); i >= 0 {
				return fmt.Errorf("%s has block %d of %s despite the fault %q", name, node.newBlocks[i].Index, node.newBlocks[i].Name, f.text)
			}
		}
	}

	return nil
}

// checkArchives fails if an archive has lost a block.
func (m *monitor) checkArchives(v view) {
	m.t.Helper()

	for _, name := range filter(m.model.names(), m.model.isArchive) {
		node, responds := v.nodes[name]
		if !responds || m.model.empty[name] { // a wipe may be under way
			continue
		}

		had := m.model.archived[name]
		if had.last > 0 && (node.EarliestHeight > had.first || node.Height < had.last) {
			m.t.Fatalf("the archive %s had the blocks %d to %d, and has %d to %d", name, had.first, had.last, node.EarliestHeight, node.Height)
		}
		m.model.archived[name] = blockRange{node.EarliestHeight, node.Height}
	}
}

func (m *monitor) checkEvidence(v view) {
	m.t.Helper()

	for name, node := range v.nodes {
		for _, e := range node.Equivocators {
			if !m.model.equivocators[e.Name] {
				m.t.Fatalf("%s has evidence against the honest validator %s, of height %d", name, e.Name, e.Height)
			}
		}
	}

	for _, p := range v.pools {
		if p.BannedAt > 0 && !m.model.equivocators[p.Name] {
			m.t.Fatalf("block %d has banned the honest validator %s", p.BannedAt, p.Name)
		}
	}
}

// listFaults checks that the list has the faults that were ordered and no others, and notes its doubts in the model.
func (m *monitor) listFaults() []v1alpha1.FaultStatus {
	m.t.Helper()

	out := m.shell.peek("posnet fault list -o json")
	listed := decode[struct{ Faults []v1alpha1.FaultStatus }](m.t, out).Faults

	for _, s := range listed {
		isOrdered := slices.ContainsFunc(m.model.faults, func(f *orderedFault) bool { return f.text == s.Fault })
		if !isOrdered && s.State != v1alpha1.FaultEnding {
			m.t.Fatalf("the list has the fault %q, which has ended: %v", s.Fault, out)
		}
	}

	m.expire()
	for _, f := range m.model.faults {
		i := slices.IndexFunc(listed, func(s v1alpha1.FaultStatus) bool { return s.Fault == f.text })
		if i < 0 {
			m.t.Fatalf("the list lacks the fault %q: %v", f.text, out)
		}

		f.isDoubtful = f.isDoubtful || listed[i].State == v1alpha1.FaultRejected
	}

	return listed
}
