package sim

import (
	"context"
	"slices"
	"time"
)

// maxOutageTimeouts limits a fault during a wipe, in propose timeouts. It outlasts all timeouts of a wiped validator.
const maxOutageTimeouts = 40

// stopMinority stops or isolates a group that leaves a quorum. It stays behind during the next actions.
func (u *user) stopMinority() {
	group := u.randomMinority(func(n *node) bool { return n.outside })
	end := []func([]*node) func(){stopGroup, u.isolate}[u.w.rng.IntN(2)](group)
	for _, n := range group {
		n.outside = true
	}

	u.repairs = append(u.repairs, func() {
		end()
		for _, n := range group {
			n.outside = false
		}
		u.w.updateProgress()
	})

	if u.w.rng.IntN(4) > 0 {
		u.send()
	}
}

func (u *user) repair() {
	u.endFaults()
	u.awaitVoting()
}

func (u *user) endFaults() {
	for _, end := range u.repairs {
		end()
	}
	u.repairs = nil
}

// wipe deletes the disks of a group with less than a third of the current stake. Meanwhile any other nodes are slow,
// isolated or down, and those that were left behind may return.
func (u *user) wipe() {
	rng := u.w.rng
	group := u.randomMinority(func(n *node) bool {
		_, isWiped := u.wipedAt[n]
		return isWiped
	})
	if len(group) == 0 {
		return
	}

	others := slices.DeleteFunc(without(u.members, group...), func(n *node) bool { return n.outside || rng.IntN(6) == 0 })
	end := []func([]*node) func(){stopGroup, u.isolate, u.delay}[rng.IntN(3)](others)

	for _, n := range group {
		n.crash()
		n.loseDisk()
		u.wipedAt[n] = u.w.reference.height()
	}
	if rng.IntN(2) == 0 {
		u.endFaults()
	}

	u.restart(group)
	if rng.IntN(3) == 0 {
		u.restart(group)
	}

	u.unsent += rng.IntN(2)
	u.pause(Range{0, maxOutageTimeouts * u.w.ProposeTimeout}.pick(rng))
	end()
	u.awaitVoting()
}

// restart starts new processes, at once or one after the other.
func (u *user) restart(group []*node) {
	interval := time.Duration(u.w.rng.IntN(2)) * Range{0, 2 * time.Second}.pick(u.w.rng)

	for _, n := range group {
		n.crash()
		n.start()
		u.pause(interval)
	}
}

// checkWiped checks what wiped nodes report. The newest block may have been on their disks alone.
func (u *user) checkWiped() {
	for _, n := range u.members {
		height, isWiped := u.wipedAt[n]
		p, runs := n.process.(*engineProcess)
		if !isWiped || !runs {
			continue
		}

		s, err := p.engine.Backend().Status(context.Background())
		switch {
		case err != nil:
			u.w.fail("%s has no status: %v", n.name, err)
		case s.Voting && s.Height+1 < height, s.Ready && s.Height == 0 && height > 1:
			u.w.fail("%s was wiped at height %d, and has returned to a chain that is left behind: %v", n.name, height, p)
		case s.Voting:
			delete(u.wipedAt, n)
		}
	}
}

// randomMinority returns members of the core that have less than a third of the stake, together with the faulty nodes.
func (u *user) randomMinority(isFaulty func(*node) bool) (group []*node) {
	for _, i := range u.w.rng.Perm(len(u.members)) {
		next := u.members[i]
		isExcluded := func(n *node) bool { return n == next || isFaulty(n) || slices.Contains(group, n) }

		if !next.outside && u.w.rng.IntN(4) > 0 && u.isQuorumWithout(isExcluded) {
			group = append(group, next)
		}
	}

	return group
}

func stopGroup(group []*node) (end func()) {
	for _, n := range group {
		n.keepDown()
	}

	return func() {
		for _, n := range group {
			n.staysDown = false
			n.start()
		}
	}
}

// isolate partitions the network into a group and all other nodes.
func (u *user) isolate(group []*node) (end func()) {
	cut := func(by int) {
		for _, n := range group {
			n.log("changes its isolation by", by)
			for _, other := range without(u.w.nodes, group...) {
				u.w.net.cut(n.index, other.index, by)
			}
		}
	}

	cut(1)
	return func() { cut(-1) }
}

func (u *user) delay(group []*node) (end func()) {
	delay := Range{100 * time.Millisecond, 3 * time.Second}.pick(u.w.rng)
	for _, n := range group {
		n.slowDown(delay)
	}

	return func() {
		for _, n := range group {
			n.slowDown(-delay)
		}
	}
}
