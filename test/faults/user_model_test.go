package faults_test

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// model is the user's record of what it has done. It says what the manual promises then, and shares no code with the
// program.
type model struct {
	*manifest
	stopped      map[string]bool
	frozen       map[string]int // process IDs
	faults       []*orderedFault
	equivocators map[string]bool // on order, at any time
	empty        map[string]bool // new or wiped since the network was last seen at rest
	isEdited     bool            // since the network was last seen at rest

	full      map[string]bool       // the volumes of these nodes
	archived  map[string]blockRange // what each archive has served since the user last deleted its data
	hasPruned bool

	checkpoints []*checkpoint // the oldest first
}

type blockRange struct{ first, last uint64 }

func newModel(m *manifest) *model {
	return &model{
		manifest: m, stopped: map[string]bool{}, frozen: map[string]int{},
		equivocators: map[string]bool{}, empty: map[string]bool{},
		full: map[string]bool{}, archived: map[string]blockRange{},
	}
}

// orderedFault is a fault that posnet fault has confirmed.
type orderedFault struct {
	text  string // the arguments of the command
	kind  string
	nodes []string

	delay     time.Duration
	isInbound bool // of a cut

	since, until time.Time
	isDoubtful   bool // the list has shown a rejection or a gap
	// interruptsChange says that an earlier change of stake had not taken effect when the fault began.
	interruptsChange bool
}

func (f *orderedFault) lists(node string) bool { return slices.Contains(f.nodes, node) }

// drops reports whether messages in one direction are lost.
func (f *orderedFault) drops(from, to string) bool {
	crosses := f.lists(from) != f.lists(to)

	return crosses && (f.kind == "disconnect" || f.kind == "partition" || f.kind == "cut" && f.lists(to) == f.isInbound)
}

// impairs reports whether two nodes cannot finish a round within the propose timeout.
func (f *orderedFault) impairs(a, b string) bool {
	isSlow := 3*f.delay > proposeTimeout && (f.lists(a) || f.lists(b) || len(f.nodes) == 0)

	return a != b && (isSlow || f.drops(a, b) || f.drops(b, a))
}

// forbids reports whether a node cannot have a block while the fault holds.
func (f *orderedFault) forbids(node string, b message.Block) bool {
	if !types.Time(b.Timestamp).Std().After(f.since) {
		return false
	}

	switch f.kind {
	case "stop", "withhold":
		return f.lists(b.Name)
	case "censor":
		return f.lists(b.Name) && slices.ContainsFunc(b.Items, isPayment)
	}
	return f.drops(b.Name, node)
}

// hasFault reports whether one of the faults has one of the kinds, and lists a node.
func hasFault(faults []*orderedFault, node string, kinds ...string) bool {
	return slices.ContainsFunc(faults, func(f *orderedFault) bool { return f.lists(node) && slices.Contains(kinds, f.kind) })
}

func (m *model) certainFaults() []*orderedFault {
	return filter(m.faults, func(f *orderedFault) bool { return !f.isDoubtful })
}

// disturbances counts what the user has to undo for a healthy network.
func (m *model) disturbances() int {
	return len(m.stopped) + len(m.frozen) + len(m.faults) + len(m.full)
}

func (m *model) isDown(node string) bool { return m.stopped[node] || m.frozen[node] != 0 }

func (m *model) runs(node string) bool {
	return !m.isDown(node) && !m.full[node] && !hasFault(m.faults, node, "stop")
}

// isStranded reports whether a node is an archive whose next block all nodes that respond have pruned.
func (m *model) isStranded(v view, node string) bool {
	height := v.nodes[node].Height
	hasNext := func(peer string) bool {
		return v.nodes[peer].EarliestHeight <= height+1 && v.nodes[peer].Height > height
	}

	return m.isArchive(node) && height > 0 && height < v.height && !slices.ContainsFunc(v.names(), hasNext)
}

// staysBehind reports whether a node cannot get the newest block. A restart can free some space on a full volume.
func (m *model) staysBehind(v view, name string) bool {
	node, responds := v.nodes[name]
	isFull := responds && m.full[name] && node.Disk.Free <= fullVolumeKiB<<10

	return isFull && node.Height < v.height || m.isStranded(v, name)
}

// core returns validators that must make a transfer final; nil: the manual promises nothing.
func (m *model) core(v view) []message.Validator {
	members := filter(v.members(), func(member message.Validator) bool {
		// A node that is behind can list validators that have been removed.
		if _, isListed := m.stakes[member.Name]; !isListed && v.nodes[member.Name].Name == "" {
			return false
		}

		// A validator without its data can need all peers to return.
		isRecovering := m.empty[member.Name] && !v.nodes[member.Name].Voting && m.disturbances() > 0

		misbehaves := hasFault(m.faults, member.Name, "withhold", "equivocate")

		return m.runs(member.Name) && !isRecovering && !misbehaves && !m.isStranded(v, member.Name)
	})

	for subset := 1<<len(members) - 1; subset > 0; subset-- {
		group := filter(members, func(member message.Validator) bool { return subset>>slices.Index(members, member)&1 == 1 })
		if v.isQuorum(group) && m.areConnected(group) && !m.missesChange(v, group) && m.includeRecords(v, group) {
			return group
		}
	}
	return nil
}

func (m *model) areConnected(group []message.Validator) bool {
	for _, a := range group {
		for _, b := range group {
			if slices.ContainsFunc(m.faults, func(f *orderedFault) bool { return f.impairs(a.Name, b.Name) }) {
				return false
			}
		}
	}
	return true
}

// missesChange reports whether a fault that began during a change of stake keeps the newest block from a group. The old
// quorum can complete the change on the other side, as docs/node.md states. An edit during a fault has no such excuse.
func (m *model) missesChange(v view, group []message.Validator) bool {
	if !slices.ContainsFunc(m.faults, func(f *orderedFault) bool { return f.interruptsChange }) {
		return false
	}

	for name, node := range v.nodes {
		hears := func(member message.Validator) bool {
			return !slices.ContainsFunc(m.faults, func(f *orderedFault) bool { return f.drops(name, member.Name) })
		}
		if node.Height == v.height && slices.ContainsFunc(group, hears) {
			return false
		}
	}
	return true
}

// includeRecords reports whether the members of a group that do not censor win often enough to wait for them. Until
// the network rests after an edit, new validators need not be in the draw.
func (m *model) includeRecords(v view, group []message.Validator) bool {
	isDrawn := func(member message.Validator) bool { return !m.isEdited || member.DrawFrom <= v.validators.Height }
	censors := func(member message.Validator) bool { return hasFault(m.faults, member.Name, "censor") }

	drawn := filter(v.members(), isDrawn)
	if len(drawn) == 0 {
		drawn = v.members()
	}
	honest := filter(drawn, func(member message.Validator) bool { return slices.Contains(group, member) && !censors(member) })

	return 2*stakeOf(honest) > stakeOf(filter(drawn, censors))
}

// isHalted reports whether no node can get the votes of a quorum, even through others.
func (m *model) isHalted(v view) bool { return m.isHaltedWithout(v, nil) }

// isStuck is like isHalted, and also leaves out the nodes that stay behind.
func (m *model) isStuck(v view) bool {
	return m.isHaltedWithout(v, filter(v.names(), func(name string) bool { return m.staysBehind(v, name) }))
}

func (m *model) isHaltedWithout(v view, absent []string) bool {
	faults := m.certainFaults()
	isUp := func(node string) bool {
		return !m.isDown(node) && !hasFault(faults, node, "stop") && !slices.Contains(absent, node)
	}

	for _, node := range nodeNames {
		// Each fault splits the nodes in two groups, so no other node can relay a message that it drops.
		heard := filter(v.members(), func(member message.Validator) bool {
			isDropped := slices.ContainsFunc(faults, func(f *orderedFault) bool { return f.drops(member.Name, node) })

			return isUp(member.Name) && !hasFault(faults, member.Name, "withhold") && !isDropped
		})
		if v.isQuorum(heard) {
			return false
		}
	}
	return len(v.nodes) > 0
}

func stakeOf(validators []message.Validator) (sum uint64) {
	for _, v := range validators {
		sum += v.EffectiveStake
	}
	return sum
}
