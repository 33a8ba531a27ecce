package faults_test

import (
	"errors"
	"slices"
	"strings"
	"time"
)

// maxStake keeps repeated edits within the limit of a manifest.
const maxStake = 1_000_000_000

func save(u *user) {
	u.shell.run("echo '%v' >edited.yaml", u.model.manifest)
	u.shell.run("mv edited.yaml posnet.yaml")
}

// edit changes the manifest, and waits until posnet up has read it.
func edit(u *user, change func(*manifest)) {
	before := u.model.manifest.String()
	if change(u.model.manifest); u.model.manifest.String() == before {
		return
	}

	countEdits := func() int { return strings.Count(u.shell.peek("posnet logs").stdout, ": applied ") }
	applied := countEdits()

	u.model.isEdited = true
	save(u)
	u.await("the edit is applied", func(view) error {
		if countEdits() == applied {
			return errors.New(u.shell.peek("posnet logs --tail 3").stdout)
		}
		return nil
	})
}

// maybeRest usually lets an edit take effect before the next action.
func maybeRest(u *user) {
	if u.random.IntN(3) > 0 && u.model.disturbances() == 0 {
		u.awaitRest()
	}
}

// chooseStake returns that of a full node, or one that is small, equal or large next to the others.
func chooseStake(u *user) uint64 {
	largest := u.model.largestStake()

	return min(maxStake, pick(u.random, 0, 1000, largest, largest, 10*largest, 10*largest, 10*largest))
}

// addValidators can bring back a name that was removed.
func addValidators(u *user) {
	unused := filter(without(nodeNames, u.model.names()), func(name string) bool { return !u.model.isDown(name) })
	if u.random.IntN(4) > 0 {
		unused = without(unused, u.model.founders)
	}
	count := min(1+u.random.IntN(3), maxNodes-len(u.model.stakes), len(unused))
	stake := chooseStake(u)

	edit(u, func(m *manifest) {
		for _, name := range unused[:count] {
			m.stakes[name] = stake
			u.model.empty[name] = true
		}
	})
	maybeRest(u)
}

// canSpare reports whether a validator remains without a group, and is not banned.
func canSpare(m *model, group []string) bool {
	return slices.ContainsFunc(without(m.names(), group), func(name string) bool { return m.stakes[name] > 0 && !m.equivocators[name] })
}

func removeValidators(u *user) {
	group := chooseGroup(u, u.model.names())
	if !canSpare(u.model, group) {
		return
	}

	before := u.look()
	edit(u, func(m *manifest) {
		for _, name := range group {
			delete(m.stakes, name)
			delete(u.model.archived, name)
		}
	})
	maybeRest(u)
	u.checkBlocksKept(before, u.shell.peek("posnet logs").stdout)
}

func changeStakes(u *user) {
	group := chooseGroup(u, u.model.names())
	stake := chooseStake(u)
	if stake == 0 && !canSpare(u.model, group) {
		return
	}

	edit(u, func(m *manifest) {
		for _, name := range group {
			u.model.empty[name] = u.model.empty[name] || m.stakes[name] == 0
			m.stakes[name] = stake
		}
	})
	maybeRest(u)
}

// editWhileAway checks that no edit halts a chain that continues without some of its validators.
func editWhileAway(u *user) {
	const transfers = 3 // new weights count two blocks after their record

	heal(u)
	u.awaitRest()

	switch kind := pick(u.random, "disconnect", "partition", "cut", "withhold", "stop", "full volume"); kind {
	case "full volume":
		fillVolumeOf(u, u.model.names())
		time.Sleep(2 * time.Second) // an idle node looks at its volume once per second
	default:
		order(u, chooseFault(u, kind), time.Hour)
	}
	if u.check(); u.model.core(u.look()) == nil {
		return
	}

	pick(u.random, changeStakes, changeStakes, removeValidators)(u)
	for range transfers {
		time.Sleep(restTime)
		u.await("a quorum makes a transfer final", u.transferIsFinal)

		if u.model.isStuck(u.look()) {
			u.t.Fatal("the edit has halted the chain")
		}
	}
}

func changeConfiguration(u *user) {
	rollOut(u, pick(u.random, onDemand, onTimer))
	maybeRest(u)
}

// slowDown rolls out a long interval on a busy chain. It ends with a short one, because other actions wait for many blocks.
func slowDown(u *user) {
	for _, p := range []pace{onTimer, slowly} {
		u.awaitRest()
		rollOut(u, p)
		u.shell.run("posnet set 'paused: false'") // waits for the rollout
	}

	u.check()
	u.await("a slow chain makes a transfer final", u.transferIsFinal)
	changeConfiguration(u)
}

// setConfiguration expects the effect at once. The manifest then applies again.
func setConfiguration(u *user) {
	u.awaitRest()

	rule := u.model.rule() + " && true"
	u.shell.run(`posnet set 'builder: {when: "%s"}'`, rule)
	for name, node := range u.look().nodes {
		if node.BuilderRule != rule {
			u.t.Errorf("%s has the rule %s after posnet set", name, node.BuilderRule)
		}
	}

	changeConfiguration(u)
}

func rollOut(u *user, p pace) {
	edit(u, func(m *manifest) {
		m.pace = p
		m.revision++
	})
}

// hibernate ends the faults first, because they are rejected meanwhile.
func hibernate(u *user) {
	clearAll(u)

	edit(u, func(m *manifest) { m.isHibernated = true })
	if v := u.look(); len(v.nodes) > 0 {
		u.t.Fatalf("%v respond in a hibernated network", v.names())
	}

	edit(u, func(m *manifest) { m.isHibernated = false })
}

func pause(u *user) {
	clearAll(u)

	edit(u, func(m *manifest) { m.isPaused = true })
	u.check()
	edit(u, func(m *manifest) { m.isPaused = false })
}
