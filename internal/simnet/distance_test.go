package simnet

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	distancePollInterval = 250 * time.Millisecond
	// maxVoteAge is how long a node may have had a block without votes of each validator for it or for a later one.
	maxVoteAge = 2 * time.Second
)

type placedNode struct {
	stake  int
	region string
}

// placement is a network in the built-in regions. The last of its nodes is a validator with less than a third of the stake.
type placement struct {
	nodes         []placedNode
	blockInterval time.Duration
	protocol      int  // 1 has no staking
	hasShortTurns bool // the propose timeout is that of the sample staking
}

// nearQuorum is the hardest case: the chain never waits for the last validator, whose votes are 32 blocks late.
func nearQuorum(protocol int) placement {
	return placement{
		nodes:         []placedNode{{3e6, "brazil"}, {3e6, "brazil"}, {3e6, "brazil"}, {0, "australia"}, {1000, "south-africa"}},
		blockInterval: 10 * time.Millisecond, protocol: protocol, hasShortTurns: protocol > 1,
	}
}

func randomPlacement(rng *rand.Rand) placement {
	p := placement{
		blockInterval: time.Duration([]int{10, 10, 20, 50, 500}[rng.IntN(5)]) * time.Millisecond,
		protocol:      1 + rng.IntN(3), hasShortTurns: rng.IntN(2) == 0,
	}
	anywhere := func() string { return topology.BuiltInRegions[rng.IntN(len(topology.BuiltInRegions))] }

	home, isNear := anywhere(), rng.IntN(2) == 0
	for range 3 {
		node := placedNode{1e6 + rng.IntN(2e6), anywhere()}
		if isNear {
			node.region = home
		}
		p.nodes = append(p.nodes, node)
	}

	for range rng.IntN(3) {
		p.nodes = append(p.nodes, placedNode{[]int{0, 1000, 100_000, 1e6}[rng.IntN(4)], anywhere()})
	}
	p.nodes = append(p.nodes, placedNode{[]int{1000, 100_000, 1e6}[rng.IntN(3)], anywhere()})

	return p
}

func (p placement) spec() string {
	var spec strings.Builder
	fmt.Fprintf(&spec, "  protocolVersion: %d\n  builder: {when: \"true\"}\n", p.protocol)
	if p.protocol > 1 {
		spec.WriteString("  staking: {}\n")
	}

	fmt.Fprintf(&spec, "  consensus:\n    minBlockInterval: %v\n", p.blockInterval)
	if p.hasShortTurns {
		spec.WriteString("    proposeTimeout: 1s\n")
	}

	spec.WriteString("  validators:\n")
	for i, node := range p.nodes {
		fmt.Fprintf(&spec, "    - {name: v%d, stake: %d, region: %s}\n", i, node.stake, node.region)
	}
	return spec.String()
}

// healthWatch polls a network whose nodes are all healthy.
type healthWatch struct {
	*network
	t     *testing.T
	heads map[string][]uint64 // of each node, one per poll
}

// pollUntil polls until isDone, which must take at most a minute.
func (w *healthWatch) pollUntil(what string, isDone func() bool) {
	w.t.Helper()

	for deadline := w.Now() + time.Minute; !isDone(); {
		if err := w.Advance(distancePollInterval); err != nil || w.Now() > deadline {
			w.t.Fatalf("waiting until %s, at %v: %v", what, w.Now(), err)
		}
		w.observe()
	}
}

// expectHealthFor checks each poll of some time.
func (w *healthWatch) expectHealthFor(d time.Duration) {
	w.t.Helper()

	w.heads = map[string][]uint64{}
	end := w.Now() + d
	w.pollUntil("the time has passed", func() bool {
		if issues := slices.Concat(w.findReportedIssues(), w.findLostVotes()); len(issues) > 0 {
			w.t.Fatalf("at %v and height %d:\n%s", w.Now(), w.Height(), strings.Join(issues, "\n"))
		}
		return w.Now() >= end
	})
}

func (w *healthWatch) isHealthy() bool { return len(w.findReportedIssues()) == 0 }

// findReportedIssues lists what the network's status and the nodes hold against any node.
func (w *healthWatch) findReportedIssues() (issues []string) {
	status := &w.manifest.Status
	if !meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionReady) {
		issues = append(issues, fmt.Sprintf("not ready: %+v", meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)))
	}
	for _, kind := range []string{
		v1alpha1.ConditionDegraded, v1alpha1.ConditionStalled, v1alpha1.ConditionQuorumLost, v1alpha1.ConditionDiverged,
		v1alpha1.ConditionValidatorJailed, v1alpha1.ConditionValidatorBanned,
	} {
		if meta.IsStatusConditionTrue(status.Conditions, kind) {
			issues = append(issues, kind+": "+meta.FindStatusCondition(status.Conditions, kind).Message)
		}
	}

	for _, node := range w.polled.Nodes {
		switch s := node.Status; {
		case s == nil || !s.Ready || !s.Voting:
			issues = append(issues, fmt.Sprintf("%s is not ready, or does not vote: %+v", node.Name, s))
		case len(s.Absent)+len(s.Equivocators)+len(s.InvalidVotes) > 0 || s.Halt != nil:
			issues = append(issues, fmt.Sprintf("%s reports %+v %+v %+v %+v", node.Name, s.Absent, s.Equivocators, s.InvalidVotes, s.Halt))
		}
	}

	return issues
}

// findLostVotes lists the nodes that lack recent votes of a validator.
func (w *healthWatch) findLostVotes() (issues []string) {
	const polls = int(maxVoteAge / distancePollInterval)

	for _, name := range w.names {
		w.heads[name] = append(w.heads[name], w.backend(name).Head())
		if len(w.heads[name]) <= polls {
			continue
		}
		due := w.heads[name][len(w.heads[name])-1-polls]

		list, err := w.backend(name).Validators(w.t.Context(), 0)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, v := range list.Validators {
			if v.Name != name && v.VoteHeight < due {
				issues = append(issues, fmt.Sprintf("%s has votes of %s up to height %d, want %d", name, v.Name, v.VoteHeight, due))
			}
		}
	}

	return issues
}

// expectEvidence lets a validator equivocate for a moment, in which the chain need not wait for it.
func (w *healthWatch) expectEvidence(name string, d time.Duration) {
	w.t.Helper()

	for _, faults := range []message.Faults{{Test: "test", Equivocate: true}, {}} {
		if err := w.SetMisbehavior(w.index(name), faults); err != nil {
			w.t.Fatal(err)
		}
		if err := w.Advance(d); err != nil {
			w.t.Fatal(err)
		}
	}

	for observer, node := range w.observe().Nodes {
		isAccused := slices.ContainsFunc(node.Status.Equivocators, func(e message.Equivocator) bool { return e.Name == name })
		if observer != name && !isAccused {
			w.t.Errorf("%s has no evidence against %s", observer, name)
		}
	}
}

func (n *network) wipeAndStart(name string) {
	n.stopNode(n.index(name))
	n.Wipe(n.index(name))
	n.startNode(n.index(name))
}

func startPlacement(t *testing.T, p placement, seed uint64) *healthWatch {
	t.Helper()

	n, err := newNetwork(Options{Network: networkOfSpec(t, p.spec()), Test: &v1alpha1.PosTest{}, Seed: seed})
	if err != nil {
		t.Fatal(err)
	}

	w := &healthWatch{network: n, t: t}
	w.pollUntil("the network has started", func() bool { return w.Height() > 2 && w.isHealthy() })
	return w
}

func TestDistanceIsNoFault(t *testing.T) {
	first := suitetest.FirstSeed(t)
	placements := []placement{nearQuorum(1), nearQuorum(2), nearQuorum(3)}
	for i := range suitetest.ByTier[uint64](t, 3, 20) {
		placements = append(placements, randomPlacement(rand.New(rand.NewPCG(first+i, 0))))
	}

	// A validator is reported as silent or behind after 8 s.
	healthyTime := suitetest.ByTier(t, 3*time.Second, 12*time.Second)

	for i, p := range placements {
		seed, far := first+uint64(i), fmt.Sprint("v", len(p.nodes)-1)

		t.Run(fmt.Sprint("votes and wipe ", i), func(t *testing.T) {
			w := startPlacement(t, p, seed)
			w.expectHealthFor(healthyTime)

			w.wipeAndStart(far)
			w.observe()
			w.pollUntil("the wiped validator is back", w.isHealthy)
			w.expectHealthFor(healthyTime)
		})

		t.Run(fmt.Sprint("evidence ", i), func(t *testing.T) {
			startPlacement(t, p, seed).expectEvidence(far, time.Second+2*p.blockInterval)
		})
	}
}

// The votes that a validator has sent before it lost its disk must have the time to return, or it could sign twice.
func TestWipedValidatorWaitsForDistantEchoes(t *testing.T) {
	n, err := newNetwork(Options{Test: &v1alpha1.PosTest{}, Seed: 1, Network: networkOfSpec(t, `
  builder: {when: "pool.size >= 1"}
  regions: [{name: moon, roundTrips: {europe: 1s}}]
  validators: [{name: near, stake: 10, region: europe, replicas: 3}, {name: far, stake: 10, region: moon}]
`)})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Advance(10 * time.Second); err != nil {
		t.Fatal(err)
	}

	n.wipeAndStart("far")

	timeOf := func(isTrue func(message.Status) bool) time.Duration {
		for n.Now() < time.Minute && n.Advance(10*time.Millisecond) == nil {
			if s := n.observe().Nodes["far"].Status; s != nil && isTrue(*s) {
				return n.Now()
			}
		}
		t.Fatalf("the validator is not back at %v", n.Now())
		return 0
	}
	connectedAt := timeOf(func(s message.Status) bool { return s.Peers > 0 })
	votingAt := timeOf(func(s message.Status) bool { return s.Voting })

	// The reports of the peers take half a round trip. A request for votes after them takes a whole one.
	if wait := votingAt - connectedAt; wait < 1500*time.Millisecond {
		t.Errorf("it votes %v after its first connection", wait)
	}
}
