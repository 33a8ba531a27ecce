package duties

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/staking"
)

// stakingCollector reads the metrics of staking from the state during a scrape, so blocks do not pay for them.
type stakingCollector struct {
	chain *chain.Chain

	mu      sync.Mutex // for concurrent scrapes
	vectors []*prometheus.GaugeVec

	own, delegated, voting, rewards, slashed, uptime, jailed, banned *prometheus.GaugeVec

	burned prometheus.Gauge
}

func newStakingCollector(source *chain.Chain) *stakingCollector {
	c := &stakingCollector{chain: source}

	// The label is not "validator", which Prometheus adds with the name of this node.
	gauge := func(name, help string) *prometheus.GaugeVec {
		vector := prometheus.NewGaugeVec(
			prometheus.GaugeOpts{Namespace: "posnet", Name: name, Help: help}, []string{"name"})
		c.vectors = append(c.vectors, vector)
		return vector
	}

	c.own = gauge("staking_own_tokens", "A validator's own part of its pool.")
	c.delegated = gauge("staking_delegated_tokens", "The part of a validator's pool that belongs to delegators.")
	c.voting = gauge("staking_voting_stake", "Weight of a validator at the current height.")
	c.rewards = gauge("staking_reward_tokens", "Rewards of a validator since genesis, including its commission.")
	c.slashed = gauge("staking_slashed_tokens", "Tokens that a validator and its delegators have lost since genesis.")
	c.uptime = gauge("staking_uptime_ratio", "Share of the blocks in its downtime window that a validator has signed.")
	c.jailed = gauge("staking_jailed", "1 while a validator is jailed for downtime.")
	c.banned = gauge("staking_banned", "1 if a validator is banned for double signing.")
	c.burned = prometheus.NewGauge(prometheus.GaugeOpts{
		Namespace: "posnet", Name: "staking_burned_tokens", Help: "Tokens that slashing has burned since genesis.",
	})

	return c
}

// Describe implements prometheus.Collector.
func (c *stakingCollector) Describe(out chan<- *prometheus.Desc) {
	c.burned.Describe(out)
	for _, vector := range c.vectors {
		vector.Describe(out)
	}
}

// Collect implements prometheus.Collector.
func (c *stakingCollector) Collect(out chan<- prometheus.Metric) {
	view := c.chain.View()
	state := view.State().Staking()
	voters := view.State().Validators(state.Height() + 1)
	view.Close()

	c.mu.Lock()
	defer c.mu.Unlock()

	for _, v := range state.Validators() {
		if v.Status != staking.Removed { // a new validator may have its name
			voter, _ := voters.ByKey(v.Key)
			c.set(v, voter.Stake)
		}
	}
	c.burned.Set(float64(state.Totals().Burned))

	c.burned.Collect(out)
	for _, vector := range c.vectors {
		vector.Collect(out)
		vector.Reset()
	}
}

func (c *stakingCollector) set(v staking.Validator, votingStake uint64) {
	c.own.WithLabelValues(v.Name).Set(float64(v.Own))
	c.delegated.WithLabelValues(v.Name).Set(float64(v.Delegated))
	c.voting.WithLabelValues(v.Name).Set(float64(votingStake))
	c.rewards.WithLabelValues(v.Name).Set(float64(v.Rewards))
	c.slashed.WithLabelValues(v.Name).Set(float64(v.Slashed))
	c.jailed.WithLabelValues(v.Name).Set(oneIf(v.Status == staking.Jailed))
	c.banned.WithLabelValues(v.Name).Set(oneIf(v.Status == staking.Banned))

	if v.Blocks > 0 {
		c.uptime.WithLabelValues(v.Name).Set(float64(v.Signed) / float64(v.Blocks))
	}
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}

	return 0
}
