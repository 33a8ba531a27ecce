package staking

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

var (
	alice = named("alice")
	bob   = named("bob")
	carol = named("carol")
	dave  = named("dave")
	erin  = named("erin")
	anna  = named("anna")
	ben   = named("ben")
)

func named(name string) (key types.PublicKey) {
	copy(key[:], name)
	return key
}

func nameOf(key types.PublicKey) string { return strings.TrimRight(string(key[:]), "\x00") }

type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// chain has the next block, and checks all invariants when it finishes it.
type chain struct {
	*Block
	t      failer
	parent *State
	added  uint64 // tokens that entered staking
	paid   map[types.PublicKey]uint64
	disk   map[string]string
	sets   map[uint64][]types.Validator // by height
}

func shortRules() genesis.Staking {
	p := genesis.DefaultStaking()
	p.EpochBlocks = 4
	p.UnbondingBlocks = 8
	p.Downtime = genesis.Downtime{WindowBlocks: 4, MinSignedPercent: 50, JailBlocks: 3}
	return p
}

// newChain returns a chain of protocol version 2.
func newChain(t failer, p genesis.Staking, stakes ...uint64) *chain {
	return newChainOf(t, 2, p, stakes...)
}

// newChainOf starts with the stakes of alice, bob, carol and dave, as far as they are given.
func newChainOf(t failer, version int, p genesis.Staking, stakes ...uint64) *chain {
	c := &chain{t: t, paid: map[types.PublicKey]uint64{}, sets: map[uint64][]types.Validator{}}
	var validators []genesis.Validator
	for i, stake := range stakes {
		key := []types.PublicKey{alice, bob, carol, dave}[i]
		validators = append(validators, genesis.Validator{Name: nameOf(key), Key: key, VRFKey: key, Stake: stake})
		c.added += stake
	}

	c.begin(New(Rules{Staking: p, SignersConfirm: version == 3}, validators))
	c.sets[1] = c.Voters()
	c.disk = entriesOf(c.parent)
	return c
}

func (c *chain) begin(s *State) {
	c.parent = s
	c.sets[s.height+quorum.WeightDelay] = s.Voters()
	c.Block = s.Begin(func(account types.PublicKey, tokens uint64) { c.paid[account] += tokens })
}

func entriesOf(s *State) map[string]string {
	entries := map[string]string{}
	for _, e := range s.Entries() {
		entries[string(e.Key)] = string(e.Value)
	}
	return entries
}

func total(amounts map[types.PublicKey]uint64) (sum uint64) {
	for _, n := range amounts {
		sum += n
	}
	return sum
}

func (c *chain) next() {
	c.t.Helper()
	s := c.Finish()

	t := s.Totals()
	c.equal("the holdings", total(s.Holdings()), t.Bonded+t.Pending+t.Unbonding)
	c.equal("all tokens", total(c.paid)+t.Bonded+t.Pending+t.Unbonding+t.Burned, c.added)
	c.holds("the parent is unchanged", maps.Equal(entriesOf(c.parent), c.disk))

	_, err := types.NewValidatorSet(s.Voters())
	c.ok(err)

	for _, change := range s.Changes(c.parent) {
		c.disk[string(change.Key)] = string(change.Value)
		if change.Value == nil {
			delete(c.disk, string(change.Key))
		}
	}
	c.holds("the changes lead to the entries", maps.Equal(entriesOf(s), c.disk))

	loader := NewLoader(s.params)
	for key, value := range c.disk {
		c.ok(loader.Add([]byte(key), []byte(value)))
	}
	loaded, err := loader.Finish(s.height)
	c.ok(err)
	sameTasks := func(a, b queue) bool { return maps.Equal(maps.Collect(a.all()), maps.Collect(b.all())) }
	c.holds("a restart has the same queues", sameTasks(loaded.deposits, s.deposits) && sameTasks(loaded.exits, s.exits))
	c.holds("a restart has the same validators", slices.Equal(loaded.validators, s.validators))

	c.holds("a restart has the same epoch and batches", loaded.EpochEnd() == s.EpochEnd() &&
		maps.Equal(maps.Collect(loaded.batches.all()), maps.Collect(s.batches.all())))

	if s.height%3 == 0 {
		s = loaded
	}
	c.begin(s)
}

func (c *chain) until(height uint64) {
	c.t.Helper()
	for c.height < height {
		c.next()
	}
}

// sign applies a certificate with the validators of the parent that are not absent. The genesis has none.
func (c *chain) sign(absent ...types.PublicKey) {
	if c.height == 0 {
		return
	}

	c.Confirm(func(key types.PublicKey) bool {
		isMember := slices.ContainsFunc(c.sets[c.height], func(v types.Validator) bool { return v.Key == key })
		return isMember && !slices.Contains(absent, key)
	})
}

// signUntil adds blocks with a certificate, which do not count for downtime.
func (c *chain) signUntil(height uint64, absent ...types.PublicKey) {
	c.t.Helper()
	for c.height < height {
		c.sign(absent...)
		c.next()
	}
}

// try checks that an operation changes nothing if it fails.
func (c *chain) try(operation func() error) error {
	c.t.Helper()
	before := []any{c.Entries(), total(c.paid), len(c.events)}

	err := operation()
	if err != nil && !reflect.DeepEqual(before, []any{c.Entries(), total(c.paid), len(c.events)}) {
		c.t.Fatalf("the state changed despite the error %v", err)
	}
	return err
}

func (c *chain) delegate(owner, validator types.PublicKey, amount uint64) error {
	err := c.try(func() error { return c.Delegate(owner, validator, amount) })
	if err == nil {
		c.added += amount
	}
	return err
}

// undelegate takes back everything for the amount 0.
func (c *chain) undelegate(owner, validator types.PublicKey, amount uint64) error {
	return c.try(func() error { return c.Undelegate(owner, validator, amount, amount == 0) })
}

func (c *chain) configure(validator types.PublicKey, r types.Record) error {
	r.Validator = validator
	r.VRFKey = validator
	r.Name = cmp.Or(r.Name, nameOf(validator))

	return c.try(func() error {
		minted, err := c.Configure(&r, types.MaxAmount-c.added, c.height+17)
		c.added += minted
		return err
	})
}

func (c *chain) stake(validator types.PublicKey, stake uint64) error {
	return c.configure(validator, types.Record{Stake: stake})
}

func (c *chain) ban(validator types.PublicKey, offense uint64) error {
	return c.try(func() error { return c.Ban(validator, offense, types.Hash{1}) })
}

func (c *chain) unjail(validator types.PublicKey) error {
	return c.try(func() error { return c.Unjail(validator) })
}

func (c *chain) reward(validator types.PublicKey, tokens uint64) {
	c.added += c.Reward(validator, tokens)
}

// attend adds a block for each character: validators sign for + and are absent for -.
func (c *chain) attend(pattern string, validators ...types.PublicKey) {
	c.until(1)
	for _, mark := range pattern {
		present := map[types.PublicKey]bool{}
		for _, key := range validators {
			present[key] = mark == '+'
		}

		c.CountBlock(alice, present)
		c.next()
	}
}

func (c *chain) view(key types.PublicKey) Validator {
	v, _ := c.Validator(key)
	return v
}

func (c *chain) ok(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("after height %d: %v", c.height, err)
	}
}

func (c *chain) fails(err error, want string) {
	c.t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		c.t.Fatalf("after height %d: got %v, want an error with %q", c.height, err, want)
	}
}

func (c *chain) equal(what string, got, want uint64) {
	c.t.Helper()
	if got != want {
		c.t.Fatalf("after height %d: %s: got %d, want %d", c.height, what, got, want)
	}
}

func (c *chain) holds(claim string, truth bool) {
	c.t.Helper()
	if !truth {
		c.t.Fatalf("after height %d, it is false that %s: %+v", c.height, claim, c.Validators())
	}
}
