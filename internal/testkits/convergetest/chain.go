package convergetest

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/query"
	"github.com/posnet/posnet/node/types"
)

const (
	// gracePeriod is how long nodes excuse a validator that has not voted since the end of a halt.
	gracePeriod second = 60
	// maxRecordDelay is how long blocks may leave a record out.
	maxRecordDelay second = 3
	// drawDelay is the number of heights until a new validator is drawn, as in the ledger.
	drawDelay = 16
)

// chain is the true chain.
type chain struct {
	world   *world
	genesis *genesis.Genesis
	id      types.Hash
	pool    recordPool

	sets    []*types.ValidatorSet  // by height, up to two above the newest block
	ledger  *ledger.State          // executes blocks without staking
	staking []*staking.State       // by height; nil without staking, whose ledger would verify certificates
	orders  []func(*staking.Block) // of users, for the next block

	refusedUntil [maxNodes]second // raises of stake are rejected
	rejected     map[wantedStake]bool

	blockTimes   []second // from block 1 on
	lastBlock    second
	lastHalt     second
	delayedUntil second                     // the next block takes longer than a second
	signers      map[types.PublicKey]bool   // of the newest block
	lastVote     map[types.PublicKey]second // by validator
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err) // an error of the model
	}

	return value
}

func check(err error) { must(0, err) }

func newChain(w *world, g *genesis.Genesis) *chain {
	c := &chain{
		world: w, genesis: g, id: g.Network(), pool: newRecordPool(), ledger: must(ledger.New(g)),
		rejected: map[wantedStake]bool{}, lastVote: map[types.PublicKey]second{},
	}
	first := c.ledger.Validators(1)
	c.sets = []*types.ValidatorSet{first, first, first}
	if state := c.ledger.Staking(); state != nil {
		c.staking = []*staking.State{state}
	}

	return c
}

func (c *chain) height() uint64 { return uint64(len(c.sets) - 3) }

// block returns what a node reports of a block. Height 0 has only a hash.
func (c *chain) block(height uint64) message.Winner {
	b := message.Winner{Height: height}
	binary.BigEndian.PutUint64(b.Hash[1:], height+1)
	if height > 0 {
		b.Time = message.Timestamp(types.TimeOf(c.blockTimes[height-1].time()))
	}

	return b
}

// voters returns the validators of the next block.
func (c *chain) voters() *types.ValidatorSet { return c.sets[c.height()+1] }

func (c *chain) state() *staking.State { return c.staking[c.height()] }

func (c *chain) tick() {
	w := c.world
	c.pool.expire(w.now)
	if !slices.ContainsFunc(w.nodes[:], func(n node) bool { return n.isRunning }) {
		clear(c.pool.waiting)
	}

	if !w.canCommit(w.isUp) || c.isStuck() {
		c.lastHalt = w.now
		return
	}
	if w.now >= c.delayedUntil && c.needsBlock() {
		c.commit()
	}
}

// hasBuilder reports whether a validator with a builder rule is up.
func (c *chain) hasBuilder(rule string) bool {
	w := c.world
	builds := func(i int) bool { return w.isUp(i) && w.cluster.members[i].pod.revision.rule == rule }

	return w.stakeOf(c.voters(), builds) > 0
}

func (c *chain) isStuck() bool { return !c.hasBuilder(eagerRule) && !c.hasBuilder(lazyRule) }

// isIdle reports whether waiting for a block has proved useless.
func (c *chain) isIdle() bool {
	return (c.staking == nil || c.isStuck()) && c.world.now-c.lastBlock >= idleTime
}

func (c *chain) needsBlock() bool {
	isNewcomer := func(v types.Validator) bool { return v.EligibleFrom > c.height()+1 }
	if c.hasBuilder(eagerRule) || slices.ContainsFunc(c.sets[c.height()+2].List(), isNewcomer) {
		return true
	}
	if c.staking == nil {
		return false
	}

	_, hasRecord := c.pool.next()
	isChanging := !slices.EqualFunc(c.voters().List(), c.sets[c.height()+2].List(), c.state().SameMember)

	return hasRecord || isChanging || len(c.orders) > 0 || c.state().NeedsBlocks() || len(c.returning()) > 0
}

func (c *chain) commit() {
	w := c.world
	before := c.voters()

	signers := map[types.PublicKey]bool{}
	for i, m := range w.cluster.members {
		if w.isUp(i) {
			signers[m.keys.sign] = true
			c.lastVote[m.keys.sign] = w.now
		}
	}

	var next *types.ValidatorSet
	if c.staking == nil {
		next = c.executeLedger()
	} else {
		next = c.executeStaking(signers)
	}
	c.sets = append(c.sets, next)
	c.signers = signers
	c.lastBlock = w.now
	c.blockTimes = append(c.blockTimes, w.now)

	for i := range w.nodes {
		if w.isReady(i) && !w.isIsolated(i) {
			w.nodes[i].height = c.height()
		}
	}
	if c.voters().Hash() != before.Hash() {
		w.log("new set", describeSet(c.voters()))
	}
	if c.voters().Hash() != before.Hash() || !w.canCommit(w.isUp) { // the draw also changes with the height alone
		w.safety.checkNewSet()
	}
}

// applyRecords executes some of the records that the block can include.
func (c *chain) applyRecords(apply func(*types.Record) error) {
	w := c.world
	for r, ok := c.pool.next(); ok; r, ok = c.pool.next() {
		if w.now-r.arrival < maxRecordDelay && w.oneIn(4) {
			return
		}

		moves := c.report().Find(r.Validator).ConfiguredStake != r.Stake
		err := apply(r.Record)
		c.pool.finish(err)

		switch {
		case err != nil:
			w.log("rejected record", r.Name, r.Stake, err)
			c.rejected[wantedStake{r.Name, r.Stake}] = true
			w.safety.surprise()
		case moves:
			w.log("stake record", r.Name, r.Stake)
			w.safety.checkRecord(r)
		default:
			w.log("settings record", r.Name, "maintenance", r.Maintenance)
		}
	}
}

func (c *chain) executeLedger() *types.ValidatorSet {
	height := c.height() + 1
	winner := c.ledger.Participants()[0].Host
	e := c.ledger.NewExecution(height, types.TimeOf(c.world.now.time()), winner, winner)

	c.applyRecords(func(r *types.Record) error { return e.Apply(types.AssumeRecordVerified(r)) })
	c.ledger.Commit(must(e.Finalize(lottery.Output{})))

	return c.ledger.Validators(height + 2)
}

func (c *chain) executeStaking(signers map[types.PublicKey]bool) *types.ValidatorSet {
	w := c.world
	b := c.state().Begin(func(types.PublicKey, uint64) {})

	drawn := c.voters().At(w.rng.IntN(c.voters().Len())).Key
	if c.height() > 0 && signers[drawn] {
		b.CountBlock(drawn, c.presence())
	}
	if c.height() > 0 {
		b.Confirm(func(key types.PublicKey) bool { return c.signers[key] })
	}

	for _, key := range c.returning() {
		_ = b.Unjail(key) // returning has checked it
	}
	for _, order := range c.orders {
		order(b)
	}
	c.orders = nil
	c.applyRecords(func(r *types.Record) error {
		if v, _ := b.Validator(r.Validator); r.Stake > v.Configured && w.now < c.refusedUntil[indexOf(r.Name)] {
			return errors.New("the pool accepts no tokens")
		}
		return configure(b, r, c.height()+1+drawDelay)
	})

	for _, e := range b.Events() {
		switch e.Kind {
		case staking.EventSlash, staking.EventJail, staking.EventBan:
			w.log(string(e.Kind), e.Name)
			w.safety.surprise()
		case staking.EventReturn:
			w.log(string(e.Kind), e.Name)
		}
	}

	state := b.Finish()
	c.staking = append(c.staking, state)
	if last := c.sets[len(c.sets)-1]; slices.Equal(state.Voters(), last.List()) {
		return last
	}

	return must(types.NewValidatorSet(state.Voters()))
}

// configure applies a stake record, with the check of the name that the ledger makes.
func configure(b *staking.Block, r *types.Record, drawFrom uint64) error {
	if slices.ContainsFunc(b.Members(), func(v types.Validator) bool { return v.Name == r.Name && v.Key != r.Validator }) {
		return errors.New("the name is taken")
	}
	_, err := b.Configure(r, types.MaxAmount/2, drawFrom)

	return err
}

// presence returns who has signed the newest block, or is excused.
func (c *chain) presence() map[types.PublicKey]bool {
	present := map[types.PublicKey]bool{}
	for _, v := range c.sets[c.height()].List() {
		isExcused := c.world.now-c.lastHalt < gracePeriod && c.lastVote[v.Key] <= c.lastHalt
		present[v.Key] = c.signers[v.Key] || isExcused
	}

	return present
}

// returning returns the jailed validators whose nodes unjail them now.
func (c *chain) returning() (keys []types.PublicKey) {
	for i, m := range c.world.cluster.members {
		if !c.world.isUp(i) {
			continue
		}
		v, _ := c.state().Validator(m.keys.sign)
		if v.Status == staking.Jailed && c.state().CheckUnjail(v.Key) == nil {
			keys = append(keys, v.Key)
		}
	}

	return keys
}

// validators returns the list of a node at a height.
func (c *chain) validators(height uint64) message.Validators {
	effective, next := c.sets[height+1], c.sets[height+2]
	list := message.Validators{Height: height + 1, TotalStake: effective.Total()}

	for _, v := range effective.List() {
		later, _ := next.ByKey(v.Key)
		list.Validators = append(list.Validators,
			message.Validator{Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, Stake: later.Stake, EffectiveStake: v.Stake, DrawFrom: v.EligibleFrom})
	}
	for _, v := range next.List() {
		if _, votes := effective.Find(v.Key); !votes {
			list.Validators = append(list.Validators,
				message.Validator{Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, Stake: v.Stake, DrawFrom: v.EligibleFrom})
		}
	}

	return list
}

func (c *chain) pools(height uint64) message.Staking {
	return query.Pools(c.staking[height], c.sets[height+1])
}

// report returns the true state of the validators.
func (c *chain) report() stakeplan.Chain {
	chain := stakeplan.Chain{Set: c.validators(c.height())}
	if c.staking != nil {
		pools := c.pools(c.height())
		chain.Staking = &pools
	}

	return chain
}

func describeSet(set *types.ValidatorSet) map[string]uint64 {
	stakes := map[string]uint64{}
	for _, v := range set.List() {
		stakes[v.Name] = v.Stake
	}

	return stakes
}

func desiredValidators(spec *v1alpha1.PosNetworkSpec, c *cluster) (desired []genesis.Validator) {
	for _, v := range spec.Validators {
		if keys := c.members[indexOf(v.Name)].keys; v.Stake > 0 && keys != (keyPair{}) {
			desired = append(desired, genesis.Validator{
				Name: v.Name, Key: keys.sign, VRFKey: keys.vrf,
				Stake: uint64(v.Stake), CommissionPercent: uint64(v.CommissionPercent),
			})
		}
	}

	return desired
}
