package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// The builder rules of scenarios.
const (
	alwaysBuild   = "true"
	buildOnDemand = "pool.size >= 1"
)

const (
	builderInterval = 100 * time.Millisecond
	// maxBlockRecords is small, so that clients can fill blocks.
	maxBlockRecords = 10
)

// newEngineNodes returns nil if the nodes run the consensus core alone.
func (s *Scenario) newEngineNodes() []Node {
	if s.Engines == nil {
		return nil
	}
	nodes := make([]Node, len(s.Keys))
	for i, key := range s.Keys {
		first := s.nodesOf(key)[0] // twins have the same keys
		c := &config.Config{
			Name: fmt.Sprint("n", i),
			Builder: config.Builder{
				When:       cmp.Or(s.Engines.rule, buildOnDemand),
				Interval:   config.Duration(builderInterval),
				MaxRecords: maxBlockRecords,
				MaxBytes:   types.MaxBlockBytes,
			},
			Consensus: config.Consensus{MinBlockInterval: config.Duration(s.Interval), ProposeTimeout: config.Duration(s.ProposeTimeout)},
			Storage:   config.Storage{KeepBlocks: s.Engines.KeepBlocks},
		}
		for j, peer := range s.Keys {
			if peer != key && j == s.nodesOf(peer)[0] {
				c.Peers = append(c.Peers, config.Peer{Name: fmt.Sprint("n", j), Key: peer})
			}
		}
		keys := config.Keys{Sign: s.privateKey("validator", first), VRF: s.privateKey("vrf", first)}
		nodes[i] = Node{Config: c, Keys: keys, Defect: s.Engines.Defect}
	}
	return nodes
}

// startEngines creates the genesis and the clients.
func (w *Simulation) startEngines() error {
	g := &genesis.Genesis{
		Name: "sim", Time: epoch, Nonce: types.SumHash(fmt.Append(nil, w.Seed)), Authority: w.privateKey("authority", 0).Public(),
		Params: genesis.Params{
			OpenAccounts: true, BlockReward: 1, Faucet: true, FaucetMax: initialBalance, MaxUnsignedPerSecond: maxUnsignedPerSecond,
		},
	}
	if w.Engines.guests > 0 {
		g.Params.Guests = true
		g.Params.MaxGuests = w.Engines.guests
		g.Params.MaxGuestBalance = types.MaxAmount / 8 / uint64(w.Engines.guests)
	}
	g.Params.MaxDataBytes = uint32(w.Engines.dataBytes)
	if g.Params.Staking = w.Engines.staking; g.Params.Staking.Enabled() || w.Engines.dataBytes > 0 {
		g.ProtocolVersion = cmp.Or(w.Engines.protocol, g.Params.DefaultVersion())
	}

	for i := range w.Keys {
		if v, ok := w.Epochs[0].Set.ByKey(w.Keys[i]); ok && i == w.nodesOf(v.Key)[0] {
			g.Validators = append(g.Validators, genesis.Validator{
				Name: v.Name, Key: v.Key, VRFKey: w.engineNodes[i].Keys.VRF.Public(), Stake: v.Stake,
			})
		}
	}
	for i := range w.Engines.Clients {
		c := newClient(w, w.privateKey("client", i))
		c.next = c.nextTransfer
		if w.Engines.liveness {
			c.next = c.nextHostileRecord
		}
		c.sticky = i%2 == 0
		w.clients = append(w.clients, c)
		g.Accounts = append(g.Accounts, genesis.Account{Account: c.account, Balance: initialBalance})
	}
	authority := newClient(w, w.privateKey("authority", 0))
	authority.next = authority.nextStakeChange
	w.clients = append(w.clients, authority)
	for _, c := range w.clients {
		w.after(w.Engines.IdleTime, c.run)
	}
	if w.Engines.Spam > 0 {
		w.after(w.Engines.IdleTime, w.spam)
	}
	w.after(limitInterval, w.checkLimits)

	if w.Engines.liveness {
		w.liveness = newLivenessMode(w)
	}
	if w.Engines.farDelay > 0 {
		w.nodes[0].slowDown(w.Engines.farDelay)
	}

	return w.setGenesis(g)
}

const (
	// initialBalance is small, so that some transfers cannot be paid.
	initialBalance = 1000
	// maxUnsignedPerSecond is small, so that the limit is reached.
	maxUnsignedPerSecond = 3
)

// nextTransfer returns a transfer to a client, or sometimes a mint or a delegation. It returns nil when the
// nodes have committed enough blocks.
func (c *client) nextTransfer(p *engineProcess) *types.Record {
	rng := c.w.rng
	if c.w.reachedHeights() {
		return nil
	}
	if c.w.pools() != nil && rng.IntN(2) == 0 {
		return c.delegation(p, 1+rng.Uint64N(initialBalance/10))
	}

	to := c.w.clients[rng.IntN(len(c.w.clients))].account
	r := &types.Record{Type: types.Transfer, Time: p.now(), Sender: types.Genesis, Receiver: to, Amount: 1 + rng.Uint64N(initialBalance/2)}
	if rng.IntN(5) == 0 {
		return r.Finalize()
	}
	r.Sender = c.account
	r.Data = make([]byte, c.w.Engines.dataBytes)
	return c.sign(p, r)
}

// spam sends records that no block can include to a node, from a key without an account: their
// nonces have gaps.
func (w *Simulation) spam() {
	w.after(Range{0, time.Second}.pick(w.rng), w.spam)
	p := w.randomEngine()
	if p == nil {
		return
	}
	w.spammers++
	key := w.privateKey("spammer", w.spammers)
	records := make([]*types.Record, w.Engines.Spam)
	for i := range records {
		r := &types.Record{
			Type: types.Transfer, Time: p.now(), Sender: types.KeyedAccount(key.Public()), Receiver: w.clients[0].account,
			Amount: 1, Nonce: uint64(1 + 2*i),
		}
		records[i] = r.Sign(w.networkID, key)
	}
	p.do(func() { _, _ = p.submit(records) })
}

// nextStakeChange returns a record that brings the stakes closer to those of the current epoch,
// or nil. The next epoch begins when the stakes are reached.
func (c *client) nextStakeChange(p *engineProcess) *types.Record {
	w := c.w
	if w.liveness != nil && w.reachedHeights() {
		return nil // a record may stay invalid, for example after a ban
	}
	for i, key := range w.Keys {
		if want, _ := w.Epochs[w.epoch].Set.ByKey(key); want.Stake != w.configuredStake(key) {
			return c.sign(p, &types.Record{
				Type: types.StakeChange, Time: p.now(), Validator: key, VRFKey: w.engineNodes[i].Keys.VRF.Public(),
				Name: w.nodes[i].name, Stake: want.Stake,
			})
		}
	}
	if w.epoch+1 < len(w.Epochs) && w.reference.height() >= w.Epochs[w.epoch+1].From {
		w.epoch++
	}
	return nil
}

// absenceEvery is N: in one of N seeds a node is down for a long time.
const absenceEvery = 4

// RandomEngineScenario returns the scenario of a seed in which the nodes run the whole engine.
func RandomEngineScenario(seed, heights uint64) *Scenario {
	rng := seeded(seed, 5)
	if seed%absenceEvery == absenceEvery-1 {
		return absenceScenario(seed, heights, rng)
	}
	return newScenario(seed, heights, randomEngines(rng))
}

// maxEngineStall is the MaxStall of networks with Engines.
const maxEngineStall = 5 * time.Minute

func randomEngines(rng *rand.Rand) *Engines {
	e := &Engines{Clients: 1 + rng.IntN(8), SnapshotInterval: 3 + rng.Uint64N(10), Spam: rng.IntN(2) * rng.IntN(5)}
	if rng.IntN(2) == 0 {
		e.KeepBlocks = 3 + rng.Uint64N(20)
	}
	return e
}

// absenceScenario returns a network in which one node is down while the others commit most of
// the blocks. The node may lose its disk: it votes again when the blocks are committed on which
// it may have voted. The hosts are suspended several times, so that the other nodes take
// snapshots and prune blocks.
func absenceScenario(seed, heights uint64, rng *rand.Rand) *Scenario {
	const suspensions = 5
	n := 4 + rng.IntN(4)
	s := faultFree(seed, heights, n, randomEngines(rng))
	s.MaxStall = maxEngineStall
	s.Interval, s.Delay.To = Range{0, 200 * time.Millisecond}.pick(rng), Range{time.Millisecond, 50 * time.Millisecond}.pick(rng)
	s.HealTime = time.Duration(heights) * (s.Interval + 6*s.Delay.To)
	if n == 7 {
		s.Adversaries[6] = randomAdversary(rng)
		s.addTwins()
	}
	span := Span{time.Duration(rng.Int64N(int64(s.HealTime / 4))), s.HealTime}
	s.Faults = []Fault{crash(span, 1)}
	if rng.IntN(2) == 0 {
		s.Faults[0] = diskLoss(span, 1)
	}
	for i := range suspensions {
		at := span.From + (span.To-span.From)*time.Duration(i)/suspensions
		s.Faults = append(s.Faults, suspension(at, 2*time.Minute))
	}
	return s
}
