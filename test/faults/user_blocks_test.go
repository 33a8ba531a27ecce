package faults_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestOldBlocksOutliveAllNodes plays the actions of this file once, because a random user rarely gets to them.
func TestOldBlocksOutliveAllNodes(t *testing.T) {
	suitetest.FullOnly(t, "a chain that is long enough for pruning")
	installProgram(t)

	u := newUser(t, 0)
	u.model.archives = nil
	u.model.stakes = map[string]uint64{nodeNames[0]: 1000, nodeNames[1]: 0}
	u.model.founders = u.model.names()
	save(u)
	up(u)

	for _, do := range []func(*user){prune, wipeInTurn, exchangeNodes} {
		do(u)
	}
}

// floor returns the oldest block within keepBlocks.
func (v view) floor() uint64 { return v.height - min(v.height, keepBlocks) + 1 }

// oldestBlock returns the oldest block within keepBlocks from which the nodes together have all later ones.
func (v view) oldestBlock() uint64 {
	oldest := v.height + 1
	for range v.nodes {
		for _, node := range v.nodes {
			if node.Height+1 >= oldest {
				oldest = min(oldest, node.EarliestHeight)
			}
		}
	}

	return max(oldest, v.floor())
}

// checkBlocksKept fails if a block within keepBlocks has gone since an earlier view, and a text does not announce that.
func (u *user) checkBlocksKept(before view, announcements string) {
	u.t.Helper()

	v := u.look()
	mayHideCopy := len(without(u.model.names(), v.names())) > 0 || u.model.isEdited
	mayPruneForSpace := len(u.volumes) > 0
	if mayHideCopy || mayPruneForSpace || strings.Contains(announcements, "the network loses blocks") {
		return
	}

	if had, has := max(before.oldestBlock(), v.floor()), v.oldestBlock(); has > had {
		u.t.Fatalf("the blocks %d to %d are gone from all nodes without a warning", had, has-1)
	}
}

// checkRestored fails if a wipe has called nodes restored that lack the blocks of the others. A fault may hide those.
func (u *user) checkRestored(out output, names []string) {
	u.t.Helper()

	isCutOff := slices.ContainsFunc(u.model.faults, func(f *orderedFault) bool { return f.kind != "delay" })
	if isCutOff || u.model.isEdited || !strings.Contains(out.stdout, "restored") {
		return
	}

	v := u.look()
	for _, name := range names {
		if has, offered := v.nodes[name].EarliestHeight, v.oldestBlock(); has > offered {
			u.t.Fatalf("%s lacks the blocks %d to %d after %v", name, offered, has-1, out)
		}
	}
}

// wipeInTurn is the scripted replacement of all volumes.
func wipeInTurn(u *user) {
	heal(u)
	u.awaitRest()

	for _, name := range u.model.names() {
		wipeGroup(u, []string{name})
	}
}

// exchangeNodes hands the chain to one new validator. A delay makes its backfill slower than the change of stake.
func exchangeNodes(u *user) {
	heal(u)
	u.awaitRest()

	leaving := u.model.names()
	unused := without(nodeNames, slices.Concat(leaving, u.model.founders, u.model.archives))
	if len(unused) == 0 {
		return
	}

	before := u.look()
	order(u, orderedFault{kind: "delay", delay: 300 * time.Millisecond, text: "delay 300ms"}, time.Hour)
	edit(u, func(m *manifest) {
		m.stakes = map[string]uint64{unused[0]: m.largestStake()}
		u.model.empty[unused[0]] = true
		clear(u.model.archived)
	})

	u.await("the other nodes leave", func(v view) error {
		if len(without(v.names(), unused)) > 0 {
			return errors.Join(errors.New("they still respond"), u.transferIsFinal(v))
		}
		return nil
	})
	clearAll(u)
	u.awaitRest()
	u.checkBlocksKept(before, u.shell.peek("posnet logs").stdout)
}
