package nettest

import (
	"math"
	"slices"
	"time"

	"cel.dev/cel-go/cel"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
)

// loadPrefix is that of the variables that require a load.
const loadPrefix = "load."

// perNode is the type of the variables that have a number for each node, or for each dev account.
var perNode = cel.MapType(cel.StringType, cel.IntType)

var flagPerNode = cel.MapType(cel.StringType, cel.BoolType)

var expressions = expression.New("expression", "blocks >= 5 && lag == 0",
	"an expression is a CEL condition or measure without macros. It can use the ints height, blocks, lag, maxRound, failedRounds, "+
		"pool, equivocations, load.sent, load.committed and load.rejected, "+
		"the doubles onlineStake, largestStake, load.perSecond and load.slowdown, "+
		"the durations blockTime, maxBlockTime, finality.p50, finality.p99, load.p50 and load.p99, "+
		"which are compared with values such as duration('10s'), "+
		"the bool fair, and won, missed, restarts, heights and stake, which have a number per node, as in won.alice >= 1. "+
		"wonByEntry has one per entry of spec.validators, and balance one per dev account. "+
		"With staking, there are also the int burned; jailed, banned, ownStake, "+
		"rewards and slashed per node; and delegated and unbonding per dev account",
	map[string]*cel.Type{
		"height": cel.IntType, "blocks": cel.IntType, "lag": cel.IntType, "equivocations": cel.IntType,
		"maxRound": cel.IntType, "failedRounds": cel.IntType, "pool": cel.IntType,
		"onlineStake": cel.DoubleType, "largestStake": cel.DoubleType, "maxBlockTime": cel.DurationType, "fair": cel.BoolType,
		"won": perNode, "missed": perNode, "restarts": perNode, "heights": perNode, "stake": perNode,
		"blockTime": cel.DurationType, "finality.p50": cel.DurationType, "finality.p99": cel.DurationType, WonByEntry: perNode,
		"burned": cel.IntType, "jailed": flagPerNode, "banned": flagPerNode,
		"ownStake": perNode, "rewards": perNode, "slashed": perNode,
		"balance": perNode, "delegated": perNode, "unbonding": perNode,
		"load.sent": cel.IntType, "load.committed": cel.IntType, "load.rejected": cel.IntType,
		"load.p50": cel.DurationType, "load.p99": cel.DurationType, "load.slowdown": cel.DoubleType,
		"load.perSecond": cel.DoubleType,
	})

var (
	// accountVariables have a number for each dev account.
	accountVariables = []string{"balance", "delegated", "unbonding"}
	// poolVariables are those of staking that no event tells.
	poolVariables = []string{"ownStake", "rewards"}
	// stakingVariables require a network with staking.
	stakingVariables = []string{"jailed", "banned", "burned", "ownStake", "rewards", "slashed", "delegated", "unbonding"}
)

// variables finds the values of the variables. Those that are not known at a moment are missing, never outdated.
type variables struct {
	*view
	hasEvents bool // all new blocks have theirs, so that the state of the chain is known after each
}

// of returns the values for a span at the current moment. isPolled adds those that only the observation has.
// Until the faults of a step are confirmed, there is only the state of the chain.
func (v variables) of(s *v1alpha1.TestStepStatus, isPolled bool) values {
	known := map[string]any{"height": v.status.Network.Height}
	if v.hasEvents || isPolled {
		v.addChain(known)
	}
	if s.StartTime == nil {
		if v.hasExit && s.Generation > 0 && v.followsStops() { // an edit that the faults need restarts a node
			known["onlineStake"] = v.onlineStake()
		}
		return values{known: known, span: s}
	}

	known["blocks"] = countBlocks(s)
	known["maxBlockTime"] = s.MaxBlockTime.Duration
	known["maxRound"] = s.MaxRound
	known["failedRounds"] = s.FailedRounds
	known["won"] = v.entries(s.Won)
	known[WonByEntry] = sumByEntry(v.status.Nodes, s.Won)
	known["missed"] = v.entries(s.Missed)

	if mean, isKnown := MeanBlockTime(s); isKnown {
		known["blockTime"] = mean
	}
	if p50, p99, isKnown := Finality(s); isKnown {
		known["finality.p50"], known["finality.p99"] = p50, p99
	}

	if isPolled || v.hasExit {
		known["onlineStake"] = v.onlineStake()
	}
	if !isPolled {
		return values{known: known, span: s}
	}

	v.addPolled(known)
	if !(ledgerState{v.view}).isMissing() {
		v.addPools(known)
		v.addAccounts(known)
	}

	load := inFlight{v.view}.load(s)
	if load != nil {
		known["load.sent"] = load.Sent
		known["load.committed"] = load.Committed
		known["load.rejected"] = load.Rejected
	}
	if rate, isKnown := CommittedPerSecond(s); isKnown {
		known["load.perSecond"] = rate
	}
	return values{known: known, span: s, load: load, baseLatency: v.baseLatency()}
}

func (v variables) onlineStake() float64 {
	return float64(v.connectedStake(nil)) / float64(max(v.chain().totalWeight(), 1))
}

// followsStops reports whether the nodes that the step kills are down, and those of the previous step are up again.
func (v variables) followsStops() bool {
	stopped := v.test.stopped(v.status)
	previous := v.test.steps[max(0, len(v.status.Steps)-2)].Stop
	differs := func(name string) bool { return v.isUp(v.row(name)) == slices.Contains(stopped, name) }

	return len(spared(v.status)) == 0 && !slices.ContainsFunc(slices.Concat(stopped, previous), differs)
}

// entries returns a copy of a map with exactly the nodes of the table.
func (v variables) entries(m map[string]int64) map[string]int64 {
	return byNode(v.status, func(n v1alpha1.TestedNode) int64 { return m[n.Name] })
}

func byNode[T any](status *v1alpha1.PosTestStatus, value func(v1alpha1.TestedNode) T) map[string]T {
	out := make(map[string]T, len(status.Nodes))
	for _, n := range status.Nodes {
		out[n.Name] = value(n)
	}
	return out
}

func (v variables) addChain(known map[string]any) {
	chain := v.chain()
	known["stake"] = v.entries(chain.Weights)
	known["largestStake"] = float64(chain.largestWeight()) / float64(max(chain.totalWeight(), 1))
	if v.Staking == nil {
		return
	}

	has := func(penalty v1alpha1.ValidatorState) map[string]bool {
		return byNode(v.status, func(n v1alpha1.TestedNode) bool { return chain.Penalties[n.Name] == penalty })
	}
	known["jailed"] = has(v1alpha1.ValidatorJailed)
	known["banned"] = has(v1alpha1.ValidatorBanned)
	known["slashed"] = v.entries(chain.Slashed)
	known["burned"] = chain.Burned
}

func (v variables) addPolled(known map[string]any) {
	known["lag"] = v.lag
	known["equivocations"] = v.status.Network.Equivocations
	known["restarts"] = byNode(v.status, func(n v1alpha1.TestedNode) int64 { return n.Restarts })
	known["heights"] = byNode(v.status, func(n v1alpha1.TestedNode) int64 { return n.Height })

	if f := v.Network.Status.Fairness; f != nil && f.Draws > 0 {
		known["fair"] = f.Fair
	}

	var pools []int64
	for _, n := range v.Nodes {
		if n.Status != nil {
			pools = append(pools, int64(n.Status.PoolSize+n.Status.PoolQueued))
		}
	}
	if len(pools) > 0 {
		known["pool"] = slices.Max(pools)
	}
}

func (v variables) addPools(known map[string]any) {
	if v.Staking != nil {
		known["ownStake"] = byNode(v.status, func(n v1alpha1.TestedNode) int64 { return ledgerState{v.view}.ownStake(n.Name) })
		known["rewards"] = v.entries(v.chain().Rewards)
	}
}

func (v variables) addAccounts(known map[string]any) {
	balance := map[string]int64{}
	delegated := map[string]int64{}
	unbonding := map[string]int64{}

	current, _ := v.step()
	for _, name := range current.accountNames(v.test.readers(current)) {
		account, isKnown := v.Ledger.Accounts[name]
		if !isKnown {
			continue
		}

		var inPools, leaving uint64
		for _, d := range account.Delegations {
			inPools += d.Tokens
			for _, one := range d.Unbonding {
				leaving += one.Amount
			}
		}
		balance[name] = toInt64(account.Balance.Balance)
		delegated[name] = toInt64(inPools)
		unbonding[name] = toInt64(leaving)
	}

	known["balance"] = balance
	known["delegated"] = delegated
	known["unbonding"] = unbonding
}

// baseLatency returns the median latency of the first step; 0: it is not known.
func (v variables) baseLatency() time.Duration {
	if first := v.status.Steps[0].Load; first != nil && first.Committed > 0 {
		return first.P50.Duration
	}
	return 0
}

// toInt64 converts a number that a faulty node can report without limit.
func toInt64(n uint64) int64 { return int64(min(n, math.MaxInt64)) }
