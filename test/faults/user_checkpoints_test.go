package faults_test

import (
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"time"
)

// checkpoint is what the user knew when it saved one.
type checkpoint struct {
	Name   string
	Height uint64

	model    model
	history  *history
	payments []payment
}

func hasCheckpoints(m *model) bool { return len(m.checkpoints) > 0 }

// clone copies the parts that a checkpoint restores.
func (m *model) clone() model {
	c := *m
	c.manifest = new(*m.manifest)
	c.stakes = maps.Clone(m.stakes)
	c.stopped = maps.Clone(m.stopped)
	c.equivocators = maps.Clone(m.equivocators)
	c.empty = maps.Clone(m.empty)
	c.archived = maps.Clone(m.archived)

	return c
}

// upTo returns a copy without the blocks above a height.
func (h *history) upTo(height uint64) *history {
	h.mu.Lock()
	defer h.mu.Unlock()

	c := &history{reports: maps.Clone(h.reports), blocks: maps.Clone(h.blocks)}
	for above := range c.reports {
		if above > height {
			delete(c.reports, above)
			delete(c.blocks, above)
		}
	}
	return c
}

func saveCheckpoint(u *user) {
	if slices.ContainsFunc(nodeNames, func(name string) bool { return hasSmallVolume(u, name) }) {
		downAndUp(u) // posnet follows no link out of its directory
	}

	height := u.look().height
	before := u.model.clone()

	out := u.shell.run("posnet checkpoint save -o json")
	saved := decode[checkpoint](u.t, out)
	if saved.Height < height {
		u.t.Fatalf("the chain had %d blocks before %v", height, out)
	}

	u.look()
	saved.model = before
	saved.history = u.reader.history.upTo(saved.Height)
	saved.payments = slices.Clone(u.payments.all)
	u.model.checkpoints = append(u.model.checkpoints, &saved)
}

func deleteCheckpoint(u *user) {
	deleted := pick(u.random, u.model.checkpoints...)
	u.shell.run("posnet checkpoint delete %s", deleted.Name)
	u.model.checkpoints = filter(u.model.checkpoints, func(c *checkpoint) bool { return c != deleted })

	if out := u.shell.try("posnet revert %s", deleted.Name); out.exitCode != 1 {
		u.t.Fatal(out)
	}
	checkCheckpoints(u)
}

func checkCheckpoints(u *user) {
	out := u.shell.peek("posnet checkpoint list -o json")
	listed := decode[struct{ Checkpoints []*checkpoint }](u.t, out).Checkpoints

	if !slices.EqualFunc(listed, u.model.checkpoints, func(a, b *checkpoint) bool { return a.Name == b.Name && a.Height == b.Height }) {
		u.t.Fatalf("the user has %d checkpoints: %v", len(u.model.checkpoints), out)
	}
}

func revert(u *user) {
	saved := pick(u.random, u.model.checkpoints...)
	written := u.model.manifest.String()

	out := u.shell.run("posnet revert %s", saved.Name)
	u.returnTo(saved)

	v := u.look()
	if err := findFaults(v); err != nil {
		u.t.Fatal(err)
	}
	for name, node := range v.nodes {
		if u.model.stopped[name] || node.BuilderRule != u.model.rule() {
			u.t.Fatalf("%s runs with the rule %s after %v", name, node.BuilderRule, out)
		}
	}
	if len(u.model.stopped) == 0 {
		u.checkCaughtUp(out, saved.Height, u.model.names()...)
	}

	if u.model.manifest.String() != written {
		restoreManifest(u)
	}
}

// restoreManifest makes the file match the network again.
func restoreManifest(u *user) {
	countReads := func() int { return strings.Count(u.shell.peek("posnet logs").stdout, "the manifest is unchanged") }
	reads := countReads()

	save(u)
	u.await("the network has the manifest of its checkpoint", func(view) error {
		if countReads() == reads {
			return errors.New(u.shell.peek("posnet logs --tail 3").stdout)
		}
		return nil
	})
}

// killDuringRevert expects all nodes to go back, or none.
func killDuringRevert(u *user) {
	thaw(u)
	saved := pick(u.random, u.model.checkpoints...)
	readCount := func() string { return u.shell.peek("cat .posnet/%s/reverts.json", networkName).stdout }
	count := readCount()

	_, apiPort, _ := net.SplitHostPort(u.ports.Address(0))
	u.shell.try(`sh -c 'posnet revert %s & sleep 0.%03d; pkill -KILL -f "[u]p --detach -o json --api-port %s "; wait'`,
		saved.Name, u.random.IntN(400), apiPort)
	u.shell.run("posnet down")
	u.shell.try("pidwait %s", processOf(".*"))

	leaveSmallVolumes(u)
	checkCheckpoints(u) // completes the revert
	if readCount() != count {
		u.returnTo(saved)
		save(u)
	}
	downAndUp(u)
}

// returnTo makes the user expect the blocks of a checkpoint, and none of its later payments.
func (u *user) returnTo(saved *checkpoint) {
	m := saved.model.clone()
	m.faults = nil
	m.frozen = map[string]int{}
	m.full = map[string]bool{}
	m.checkpoints = u.model.checkpoints
	*u.model = m

	u.reader.close()
	u.reader.history = saved.history.upTo(saved.Height)
	for _, p := range u.reader.ports {
		p.height = 0
	}
	u.haltedSince = time.Time{}

	for i := range u.payments.all {
		u.payments.all[i] = payment{State: "dropped"}
	}
	copy(u.payments.all, saved.payments)
}
