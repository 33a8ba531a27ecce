package simnet

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/replay"
)

// precision is that of the times in the status of a test.
const precision = time.Microsecond

// truth is what has happened in a simulation. It executes the blocks again, and uses neither polls nor events.
type truth struct {
	t         *testing.T
	network   *network
	chain     *replay.Chain
	blocks    []trueBlock     // by height
	processes []trueProcesses // after each start and exit
	rounds    []trueRound
	outages   [][]string // the nodes that took no part, at each observation and exit

	counted int  // the height at the last observation
	hasExit bool // since then
}

// trueBlock is a block with the state after it.
type trueBlock struct {
	time   time.Time     // of the first commit
	spread time.Duration // for how long observations found it at too few nodes to count
	round  int64
	winner string
	missed []string

	records int64

	stake, slashed map[string]int64
	jailed, banned map[string]bool
	burned         int64
}

type trueProcesses struct {
	time     time.Time
	isUp     map[string]bool
	restarts map[string]int64
}

// trueRound is the round that a node was in at an observation.
type trueRound struct {
	time   time.Time
	height int64
	round  int64
}

// watchTruth follows a network whose nodes have just started.
func watchTruth(t *testing.T, n *network) *truth {
	chain, err := replay.New(n.genesis)
	if err != nil {
		t.Fatal(err)
	}

	tr := &truth{t: t, network: n, chain: chain}
	tr.addState(trueBlock{})

	first := trueProcesses{isUp: map[string]bool{}, restarts: map[string]int64{}}
	for _, name := range n.names {
		first.isUp[name], first.restarts[name] = true, 0
	}
	tr.processes = append(tr.processes, first)

	n.OnCommit(func(b *types.Block) {
		if n.load != nil {
			n.load.OnBlock(b.Header.Height, b.Records, n.now())
		}
		tr.addBlock(b)
	})
	n.OnProcess(func(i int, isStart bool) {
		n.recordTransition(i, isStart)
		tr.addTransition(n.names[i], isStart)
	})

	return tr
}

func (tr *truth) addBlock(block *types.Block) {
	next := tr.chain.Next()
	name := func(key types.PublicKey) string {
		v, _ := next.Validators.ByKey(key)
		return v.Name
	}

	b := trueBlock{time: tr.network.now(), round: int64(block.Header.Round), winner: name(block.Header.Winner)}
	b.records = int64(len(block.Records))
	for round := range block.Header.Round {
		if drawn := name(next.Draw.Winner(round)); drawn != b.winner && !slices.Contains(b.missed, drawn) {
			b.missed = append(b.missed, drawn)
		}
	}

	replayed := &replay.Block{Block: block}
	if err := tr.chain.Check(replayed); err != nil {
		tr.t.Fatal(err)
	}
	if err := tr.chain.Add(replayed); err != nil {
		tr.t.Fatal(err)
	}
	tr.addState(b)
}

func (tr *truth) addState(b trueBlock) {
	b.stake, b.slashed = tr.zeros(), tr.zeros()
	for _, v := range tr.chain.Next().Validators.List() {
		b.stake[v.Name] = int64(v.Stake)
	}

	if pools := tr.chain.State().Staking(); pools != nil {
		b.jailed, b.banned = map[string]bool{}, map[string]bool{}
		b.burned = int64(pools.Totals().Burned)
		for _, v := range pools.Validators() {
			b.jailed[v.Name] = v.Status == staking.Jailed
			b.banned[v.Name] = v.Status == staking.Banned
			b.slashed[v.Name] = int64(v.Slashed)
		}
	}

	tr.blocks = append(tr.blocks, b)
}

func (tr *truth) zeros() map[string]int64 {
	m := map[string]int64{}
	for _, name := range tr.network.names {
		m[name] = 0
	}

	return m
}

func (tr *truth) addTransition(name string, isStart bool) {
	last := tr.processes[len(tr.processes)-1]
	p := trueProcesses{time: tr.network.now(), isUp: maps.Clone(last.isUp), restarts: maps.Clone(last.restarts)}
	if p.isUp[name] = isStart; isStart {
		p.restarts[name]++
	}

	tr.processes = append(tr.processes, p)
	if !isStart {
		tr.hasExit = true
		tr.addOutage()
	}
}

// addOutage notes the nodes that are down, have no peer, send to none, or withhold their votes.
func (tr *truth) addOutage() {
	var absent []string
	for i, name := range tr.network.names {
		b := tr.network.backend(name)
		if b == nil || !tr.processes[len(tr.processes)-1].isUp[name] {
			absent = append(absent, name)
			continue
		}

		status, _ := b.Status(tr.t.Context())
		order := tr.network.orders.Faults[name]
		isMute := len(order.Cut)+len(order.Disconnect) == len(tr.network.names)-1
		if status.Peers == 0 || isMute || tr.network.Misbehavior(i).Withhold != nil {
			absent = append(absent, name)
		}
	}

	tr.outages = append(tr.outages, absent)
}

// observe notes what no block tells: the rounds in progress, and the blocks that few nodes have.
func (tr *truth) observe(o nettest.Observation) {
	if o.Network.Status.Height > 0 {
		tr.addOutage()
	}

	// A node that exits forgets when it has committed a block, and it may have been the only one with it.
	counted := int(o.Network.Status.Height)
	if tr.hasExit {
		counted = min(counted, tr.counted)
	}
	for h := counted + 1; h < len(tr.blocks); h++ {
		if b := &tr.blocks[h]; h > int(o.Network.Status.Height) || b.spread > 0 {
			b.spread = o.Time.Sub(b.time)
		}
	}
	tr.counted, tr.hasExit = int(o.Network.Status.Height), false

	for _, name := range tr.network.names {
		if b := tr.network.backend(name); b != nil {
			status, _ := b.Status(tr.t.Context())
			tr.rounds = append(tr.rounds, trueRound{o.Time, int64(status.Height) + 1, int64(status.Round)})
		}
	}
}

// processesAt returns the states of the processes at a time. There are several if they change at that time.
func (tr *truth) processesAt(t time.Time) (list []trueProcesses) {
	for _, p := range tr.processes {
		switch {
		case p.time.Before(t):
			list = []trueProcesses{p}
		case p.time.Before(t.Add(precision)):
			list = append(list, p)
		}
	}

	return list
}

// onlineStake returns the share of the largest group of nodes that run, and that a step leaves connected.
func (p trueProcesses) onlineStake(step *v1alpha1.TestStep, stake map[string]int64) float64 {
	groups := append([][]string{step.Disconnect}, step.Partition...)
	for _, c := range step.Cut { // these tests cut one node off from all others
		groups = append(groups, c.From)
	}

	var total, largest int64
	sums := map[int]int64{}
	for name, weight := range stake {
		total += weight
		if group := slices.IndexFunc(groups, func(g []string) bool { return slices.Contains(g, name) }); p.isUp[name] {
			sums[group] += weight
			largest = max(largest, sums[group])
		}
	}

	return float64(largest) / float64(total)
}

// maxBlockTime returns the longest time without a block up to a moment, and how far a test can be off.
func (tr *truth) maxBlockTime(s *v1alpha1.TestStepStatus, m nettest.Moment) (longest, tolerance time.Duration) {
	previous := s.StartTime.Time
	for _, b := range tr.blocks[s.FromHeight+1 : m.Height+1] {
		if b.time.After(previous) {
			longest = max(longest, b.time.Sub(previous))
			previous = b.time
		}
		tolerance = max(tolerance, b.spread)
	}

	return max(longest, m.Time.Sub(previous)), tolerance + 2*precision
}

// maxRound returns the highest round of the blocks that count up to a moment, and the highest that began in the step.
func (tr *truth) maxRound(s *v1alpha1.TestStepStatus, height int64, observed time.Time) (ofBlocks, ofNodes int64) {
	rounds := slices.Clone(tr.rounds)
	for h := s.FromHeight + 1; h <= height; h++ {
		rounds = append(rounds, trueRound{observed, h, tr.blocks[h].round})
		if h > s.FromHeight+s.InFlight {
			ofBlocks = max(ofBlocks, tr.blocks[h].round)
		}
	}

	var inherited int64 // by a block in flight
	for _, r := range rounds {
		isInFlight := s.InFlight > 0 && r.height == s.FromHeight+1
		switch {
		case r.time.Before(s.StartTime.Add(precision)):
			if isInFlight {
				inherited = max(inherited, r.round)
			}
		case !r.time.After(observed) && (!isInFlight || r.round > inherited):
			ofNodes = max(ofNodes, r.round)
		}
	}

	return ofBlocks, max(ofBlocks, ofNodes)
}
