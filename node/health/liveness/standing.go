package liveness

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

// Report is the result of polling one node.
type Report struct {
	Name   string
	Status *message.Status // nil: it does not respond
	// IsLate says that the poll has timed out, or that the node lacks blocks or connections that the others have.
	IsLate bool
}

// Standing is whether a node takes part in the next block.
type Standing struct {
	// State differs from Voting only for a lasting cause, such as a fault or a node that is down. A late poll does not
	// change it, so it does not lead to the report of a halt.
	State State
	// CountsForQuorum says that a quorum can rely on the node. It is stricter than State: one late poll makes it false.
	CountsForQuorum bool
	// IsUnheard says that the peers still await the first vote of the node since its start.
	IsUnheard bool
	// AwaitsInterval says that the node waits for the end of its minimum block interval.
	AwaitsInterval bool
}

// Assess determines which validators can vote. A node's own status can show that it does not vote, but not that it does.
// That also takes the statuses of its peers, which list the validators that they find behind or silent.
//
// Assess returns the standings in the order of the reports, and the network of the next height. list is nil until it is known.
func Assess(list *message.Validators, reports []Report) ([]Standing, Network) {
	n, indexes := networkOf(list, reports)
	votes := collectTestimony(n, reports, indexes)

	for i, r := range reports {
		n.Nodes[indexes[i]].State = ownState(r.Status)
	}

	// An ordered fault explains why a node is behind.
	reached := n.applyDrops()
	for i, node := range reached.Nodes {
		if node.State == Voting {
			n.Nodes[i].State = votes.state(node.Name)
		}
	}

	standings := make([]Standing, len(reports))
	for i, r := range reports {
		state := n.Nodes[indexes[i]].State
		if state == Voting {
			state = reached.Nodes[indexes[i]].State
		}

		standings[i] = Standing{
			State:           state,
			CountsForQuorum: state == Voting && r.isCurrent() && r.Status.Voting,
			IsUnheard:       votes.convinces(votes.unheard[r.Name], r.Name),

			AwaitsInterval: r.Status != nil && r.Status.Step == "wait",
		}
	}
	return standings, n
}

func (r Report) isCurrent() bool { return r.Status != nil && r.Status.Ready && !r.IsLate }

// networkOf returns a network in which all nodes are offline, and the index of each report in it. Nodes without stake
// are included, because they relay votes.
func networkOf(list *message.Validators, reports []Report) (n Network, indexes []int) {
	if list == nil {
		list = &message.Validators{}
	}
	n = FromValidators(*list, func(message.Validator) State { return Offline })

	dropped := map[[2]string]bool{}
	for _, r := range reports {
		isNode := func(v message.Validator) bool { return v.Name == r.Name && (r.Status == nil || r.Status.Key == v.Key) }
		i := slices.IndexFunc(list.Validators, isNode)
		if i < 0 {
			i = len(n.Nodes)
			n.Nodes = append(n.Nodes, Node{Name: r.Name, State: Offline})
		}
		indexes = append(indexes, i)

		for _, l := range faultyLinks(r.Status) {
			if l.Disconnected || l.Cut {
				dropped[[2]string{r.Name, l.Validator}] = true
			}
		}
	}

	if len(dropped) > 0 {
		n.Drops = func(from, to string) bool { return dropped[[2]string{from, to}] }
	}
	return n, indexes
}

func faultyLinks(s *message.Status) []message.LinkFault {
	if s == nil || s.Faults == nil {
		return nil
	}
	return s.Faults.Links
}

// StaysBehind reports whether a node says that it gets no further block without the user's help.
func StaysBehind(s *message.Status) bool { return s.VolumeFull || s.Archive.IsStranded() }

func ownState(s *message.Status) State {
	switch {
	case s == nil:
		return Offline
	case s.Faults != nil && s.Faults.Withhold != nil:
		return Withholding
	case StaysBehind(s): // its peers may be behind as well, and then cannot report it
		return Behind
	case !s.Voting && s.Warning != "": // a node explains each suspension that lasts
		return Suspended
	}
	return Voting
}

// delaysPerBlock is the number of messages in a row from the announcement of a block to the report that it is fetched,
// with some to spare.
const delaysPerBlock = 6

// Absences returns the state of each validator that a node does not count, unless ordered faults hide it from that node.
func Absences(s message.Status) map[string]State {
	if len(s.Absent) == 0 {
		return nil
	}

	var delay time.Duration
	for _, l := range faultyLinks(&s) {
		delay = max(delay, l.Delay)
	}
	faults := knownFaults(s)

	states := map[string]State{}
	for _, a := range s.Absent {
		isDelayed := delay > 0 && time.Duration(a.Seconds-graceSeconds)*time.Second < delaysPerBlock*delay

		switch {
		case isDelayed, faults.Link(a.Name, s.Name).Cut:
		case a.Reason == message.AbsentBehind:
			states[a.Name] = Behind
		default:
			states[a.Name] = Silent
		}
	}
	return states
}

// testimony is what the witnesses, which are the ready nodes, report about their peers. For example, silent["bob"] is the
// stake of all witnesses that report bob as silent.
type testimony struct {
	total, witnessing       uint64
	witnesses               map[string]uint64 // the stake of each witness
	behind, silent, unheard map[string]uint64
	isBehindSome            map[string]bool // reported as behind by any node, also one without stake
}

func collectTestimony(n Network, reports []Report, indexes []int) testimony {
	t := testimony{
		total: n.total(), witnesses: map[string]uint64{}, isBehindSome: map[string]bool{},
		behind: map[string]uint64{}, silent: map[string]uint64{}, unheard: map[string]uint64{},
	}

	for i, r := range reports {
		if r.Status == nil || !r.Status.Ready {
			continue
		}

		stake := n.Nodes[indexes[i]].Stake
		t.witnesses[r.Name] = stake
		t.witnessing += stake

		for name, state := range Absences(*r.Status) {
			switch {
			case n.Drops != nil && n.Drops(name, r.Name):
			case state == Behind:
				t.behind[name] += stake
				t.isBehindSome[name] = true
			default:
				t.silent[name] += stake
			}
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(r.Status.Unheard))) {
			t.unheard[name] += stake
		}
	}
	return t
}

// convinces reports whether a report about the validator name is accepted, given the stake of the witnesses that make it.
//
// For example, with four equal validators, one peer cannot mark dave as silent while the others respond. Two peers can.
func (t testimony) convinces(stake uint64, name string) bool {
	blocksQuorum := quorum.IsBlockedBy(stake, t.total)     // no quorum exists without these witnesses
	isUnanimous := stake == t.witnessing-t.witnesses[name] // no other witness with stake could disagree

	return stake > 0 && (blocksQuorum || isUnanimous)
}

func (t testimony) state(name string) State {
	onlyFullNodesWitness := t.witnessing == t.witnesses[name]

	switch {
	case onlyFullNodesWitness && t.isBehindSome[name]:
		return Behind
	case !t.convinces(t.behind[name]+t.silent[name], name):
		return Voting
	case t.behind[name] >= t.silent[name]:
		return Behind
	}
	return Silent
}
