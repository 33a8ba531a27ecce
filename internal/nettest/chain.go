package nettest

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// chainState follows the weights and penalties of the validators, from block to block.
type chainState struct {
	*v1alpha1.TestedChain
	nodes []v1alpha1.TestedNode
}

// key returns the name of a node of the test, and "" for any other. A faulty node could invent names without limit.
func (c chainState) key(name string) string {
	if slices.ContainsFunc(c.nodes, func(n v1alpha1.TestedNode) bool { return n.Name == name }) {
		return name
	}
	return ""
}

func (c chainState) totalWeight() (total int64) {
	for _, weight := range c.Weights {
		total += weight
	}
	return total
}

// largestWeight returns that of a node of the test. The weights of all other validators are only known as a sum.
func (c chainState) largestWeight() (largest int64) {
	for _, n := range c.nodes {
		largest = max(largest, c.Weights[n.Name])
	}
	return largest
}

// apply advances the state by the events of a block, unless it has them already.
func (c chainState) apply(b *Block) {
	if !b.HasEvents || toInt64(b.Height) <= c.Height {
		return
	}
	c.Height = toInt64(b.Height)

	for name, change := range c.WeightChanges {
		add(&c.Weights, name, change)
	}
	c.WeightChanges = nil

	for _, e := range b.Events {
		c.applyEvent(e)
	}
}

func (c chainState) applyEvent(e message.ChainEvent) {
	switch e.Kind {
	case message.EventWeights:
		for _, w := range e.Weights {
			add(&c.WeightChanges, c.key(w.Name), toInt64(w.Weight)-toInt64(w.Previous))
		}
	case message.EventSlash:
		add(&c.Slashed, c.key(e.Name), toInt64(e.Amount))
		c.Burned += toInt64(e.Amount)
	case message.EventJail:
		set(&c.Penalties, c.key(e.Name), v1alpha1.ValidatorJailed)
	case message.EventBan:
		set(&c.Penalties, c.key(e.Name), v1alpha1.ValidatorBanned)
	case message.EventReturn, message.EventJoin:
		delete(c.Penalties, e.Name)
	case message.EventRemoval:
		if c.Penalties[e.Name] == v1alpha1.ValidatorJailed { // a ban is forever
			delete(c.Penalties, e.Name)
		}
	}
}

// reportedHeight returns the height of the state that load reads.
func reportedHeight(o *Observation) int64 {
	switch {
	case o.Staking != nil:
		return toInt64(o.Staking.Head)
	case o.Validators != nil:
		return toInt64(o.Validators.Height) - 1
	}
	return o.Network.Status.Height
}

// load replaces the state by the one that the nodes report. That can be newer than the last block of the history.
func (c chainState) load(o *Observation) {
	height := reportedHeight(o)
	c.Weights = nil
	if height != c.Height { // otherwise the events have told them
		c.WeightChanges = nil
	}
	c.Height = height

	switch {
	case o.Staking != nil && len(o.Staking.Validators) > 0:
		c.loadStaking(o.Staking)
	case o.Validators != nil:
		for _, v := range o.Validators.Validators {
			add(&c.Weights, c.key(v.Name), toInt64(v.EffectiveStake))
			if c.WeightChanges[c.key(v.Name)] == 0 {
				add(&c.WeightChanges, c.key(v.Name), toInt64(v.Stake)-toInt64(v.EffectiveStake))
			}
		}
	default:
		for _, v := range o.Network.Status.ValidatorStatuses {
			add(&c.Weights, c.key(v.Name), v.EffectiveStake)
		}
		add(&c.Weights, "", max(0, o.Network.Status.TotalStake-c.totalWeight())) // those that have left the spec
	}
}

// loadStaking keeps what the chain forgets when it has paid out a removed validator.
func (c chainState) loadStaking(s *message.Staking) {
	c.WeightChanges = nil
	c.Burned = max(c.Burned, toInt64(s.Totals.Burned))
	maps.DeleteFunc(c.Penalties, func(_ string, state v1alpha1.ValidatorState) bool {
		return state == v1alpha1.ValidatorJailed
	})

	for _, v := range s.Validators {
		add(&c.Weights, c.key(v.Name), toInt64(v.EffectiveStake))
		add(&c.WeightChanges, c.key(v.Name), toInt64(v.NextStake)-toInt64(v.EffectiveStake))
		set(&c.Slashed, c.key(v.Name), max(c.Slashed[c.key(v.Name)], toInt64(v.Slashed)))

		if v.State == message.ValidatorBanned {
			set(&c.Penalties, c.key(v.Name), v1alpha1.ValidatorBanned)
		}
	}

	// The chain also lists the former keys of a name.
	for _, v := range s.Validators {
		switch v.State {
		case message.ValidatorActive:
			delete(c.Penalties, v.Name)
		case message.ValidatorJailed:
			set(&c.Penalties, c.key(v.Name), v1alpha1.ValidatorJailed)
		}
	}
}

// loadRewards takes the one total that has no events.
func (c chainState) loadRewards(s *message.Staking) {
	if s == nil {
		return
	}

	for _, v := range s.Validators {
		set(&c.Rewards, c.key(v.Name), max(c.Rewards[c.key(v.Name)], toInt64(v.Rewards)))
	}
}

// set changes an entry of a map that can be nil, and that has no entries for the zero value.
func set[T comparable](m *map[string]T, name string, value T) {
	var zero T
	switch {
	case value == zero:
		delete(*m, name)
	case *m == nil:
		*m = map[string]T{name: value}
	default:
		(*m)[name] = value
	}
}

func add(m *map[string]int64, name string, amount int64) { set(m, name, (*m)[name]+amount) }
