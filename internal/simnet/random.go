package simnet

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
)

const (
	// A network gets a load only if its blocks can hold the transfers of about a minute.
	minBlockRecords = 1000
	minBlockBytes   = 256 << 10
	// lateHeight is beyond the first blocks, which a builder rule can treat differently.
	lateHeight = 1_000_000

	// A censor has no effect until it wins a draw. With 1/censorShare of the stake, it does so within
	// censorTimeout even at two blocks per minute.
	censorShare   = 10
	censorTimeout = 2 * time.Hour

	// A block reward above 1/rewardShare of the stake can change the quorums within the first step.
	rewardShare = 1000

	// stepAttempts limits the search for faults that a network allows. A single node allows few.
	stepAttempts = 50
)

// RandomTest returns a test of a network that follows from a seed. Each step has some faults. It requires
// blocks if a quorum remains and the builder rules ask for them, and none without a quorum.
func RandomTest(n *v1alpha1.PosNetwork, seed uint64) *v1alpha1.PosTest {
	g := newTestGenerator(n, seed)
	t := g.test
	t.Name = fmt.Sprintf("random-%d", seed)
	t.Spec.Steps = nil
	if load := t.Spec.Load; load != nil {
		load.Rate += g.rng.Int32N(load.Rate + 1) // the builder rules may need the default rate
	}

	for i := range 2 + g.rng.IntN(4) {
		t.Spec.Steps = append(t.Spec.Steps, g.step(i+1))
	}

	recovery := v1alpha1.TestStep{Name: "recovery", Until: "onlineStake == 1.0 && lag == 0", For: g.timeout}
	if g.makesBlocks {
		recovery.Until = "blocks >= 3 && lag == 0"
	}
	t.Spec.Steps = append(t.Spec.Steps, recovery)

	return t
}

type testGenerator struct {
	rng        *rand.Rand
	spec       *v1alpha1.PosNetworkSpec
	test       *v1alpha1.PosTest
	stakes     map[string]uint64
	totalStake uint64

	makesBlocks bool            // without faults, with the load of the test
	hasOneRule  bool            // otherwise, blocks may depend on certain validators
	timeout     metav1.Duration // for three slow blocks, and for rounds that fail
}

func newTestGenerator(n *v1alpha1.PosNetwork, seed uint64) *testGenerator {
	n = n.DeepCopy()
	g := &testGenerator{rng: rand.New(rand.NewPCG(seed, 0)), spec: &n.Spec, stakes: map[string]uint64{}, hasOneRule: true}
	g.timeout.Duration = 3*time.Minute + 20*n.Spec.Consensus.ProposeTimeout.Duration

	nodes := topology.Validators(&n.Spec)
	for _, v := range nodes {
		g.stakes[v.Name] = v.Stake
		g.totalStake += v.Stake
		g.hasOneRule = g.hasOneRule && v.Builder == nodes[0].Builder
		if v.Builder.MaxRecords < minBlockRecords || v.Builder.MaxBytes < minBlockBytes {
			n.Spec.Faucet.Enabled = ptr.To(false)
		}
	}

	// The default test has a load and counts blocks only as far as faucet and builder rules allow.
	for _, height := range []int64{0, lateHeight} {
		n.Status.Height = height
		g.test = nettest.Default(n)
		g.makesBlocks = g.test.Spec.Steps[0].Name == "blocks"
		if !g.makesBlocks {
			break
		}
	}

	return g
}

// step returns a valid step that a correct network passes.
func (g *testGenerator) step(number int) v1alpha1.TestStep {
	for range stepAttempts {
		s := g.drawFaults()
		if s.Name != "" && g.setRequirements(&s) && g.isValid(s) {
			s.Name = fmt.Sprint(number, " ", s.Name)
			return s
		}
	}

	s := v1alpha1.TestStep{Name: fmt.Sprint(number, " no faults")}
	g.setRequirements(&s)

	return s
}

// drawFaults returns a step that is named after its faults. It lists each node at most once.
func (g *testGenerator) drawFaults() v1alpha1.TestStep {
	names := topology.ValidatorNames(g.spec)
	g.rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })

	var faults []string
	take := func(fault string, oneIn, limit int) []string {
		if len(names) == 0 || g.rng.IntN(oneIn) != 0 {
			return nil
		}

		count := 1 + g.rng.IntN(max(1, limit))
		taken := slices.Sorted(slices.Values(names[:count]))
		names = names[count:]
		faults = append(faults, fault)

		return taken
	}

	var s v1alpha1.TestStep
	s.Equivocate = take("equivocate", 4, len(names)/3)
	s.Censor = take("censor", 5, 1)
	s.Withhold = take("withhold", 4, len(names)/2)
	s.Wipe = take("wipe", 4, len(names)/3)
	s.Stop = take("stop", 3, len(names)/2)
	s.Disconnect = take("disconnect", 5, len(names)/2)

	for oneIn := 5; len(s.Disconnect) == 0; oneIn = 2 {
		group := take("partition", oneIn, len(names)/2)
		if group == nil {
			break
		}
		s.Partition = append(s.Partition, group)
	}

	if g.rng.IntN(3) == 0 {
		faults = append(faults, "delay")
		s.Delay = &v1alpha1.TestDelay{By: metav1.Duration{Duration: time.Duration(10+g.rng.IntN(490)) * time.Millisecond}}
	}
	s.Name = strings.Join(slices.Compact(faults), ", ")

	return s
}

// setRequirements completes a step. It returns false if a misbehavior could remain without an effect.
func (g *testGenerator) setRequirements(s *v1alpha1.TestStep) bool {
	unlisted := g.totalStake - g.stake(s.Stop, s.Disconnect) - g.stake(s.Partition...)
	honest := unlisted - g.stake(s.Equivocate, s.Withhold, s.Wipe)

	largest := max(honest, g.stake(s.Disconnect))
	for _, group := range s.Partition {
		largest = max(largest, g.stake(group))
	}

	s.For.Duration = time.Duration(10+g.rng.IntN(30)) * time.Second
	if !g.knowsWeights() {
		return g.setStakingRequirements(s, largest)
	}

	switch {
	case g.mustCommit(largest):
		s.Until = "blocks >= 3"
		s.For = g.timeout
	case !quorum.IsReached(max(largest, unlisted), g.totalStake):
		s.Always = "blocks <= 1"
	}

	if len(s.Censor) > 0 {
		s.Always = fmt.Sprintf("maxBlockTime < duration('%v')", g.timeout.Duration)
		s.For.Duration = censorTimeout

		stake := g.stake(s.Censor)
		if g.test.Spec.Load == nil || !g.hasOneRule || censorShare*stake < g.totalStake {
			return false
		}
	}

	return cmp.Or(len(s.Equivocate), len(s.Withhold), len(s.Censor)) == 0 || g.mustCommit(honest)
}

// knowsWeights reports whether the weights during the next step are about the stakes of the manifest.
func (g *testGenerator) knowsWeights() bool {
	if g.spec.Staking == nil {
		return true
	}

	reward := uint64(ptr.Deref(g.spec.Ledger.BlockReward, 0))
	return len(g.test.Spec.Steps) == 0 && reward <= g.totalStake/rewardShare
}

// setStakingRequirements completes a step whose weights are unknown, because rewards and penalties have changed them.
// It allows only faults that are safe with any weights, and requires blocks if a quorum is observed.
func (g *testGenerator) setStakingRequirements(s *v1alpha1.TestStep, connected uint64) bool {
	if g.mustCommit(connected) {
		s.Until = "blocks >= 3 || onlineStake <= 2.0 / 3.0"
		s.For = g.timeout
	}

	return len(s.Equivocate)+len(s.Withhold)+len(s.Censor)+len(s.Wipe) == 0
}

// mustCommit reports whether connected, honest validators with a stake are certain to commit blocks.
func (g *testGenerator) mustCommit(stake uint64) bool {
	return g.makesBlocks && quorum.IsReached(stake, g.totalStake) && (g.hasOneRule || stake == g.totalStake)
}

func (g *testGenerator) stake(lists ...[]string) (sum uint64) {
	for _, name := range slices.Concat(lists...) {
		sum += g.stakes[name]
	}

	return sum
}

// isValid reports whether a step can follow the previous ones.
func (g *testGenerator) isValid(s v1alpha1.TestStep) bool {
	t := g.test.DeepCopy()
	t.Spec.Steps = append(t.Spec.Steps, s)

	// Equivocators of different steps can meet at one height, if the chain halts between them.
	var equivocators []string
	for i := range t.Spec.Steps {
		one := &t.Spec.Steps[i]
		equivocators = append(equivocators, one.Equivocate...)
		one.Until = "" // valid, and slow to compile
		one.Always = ""
	}
	slices.Sort(equivocators)
	if quorum.IsBlockedBy(g.stake(slices.Compact(equivocators)), g.totalStake) {
		return false
	}

	compiled, errs := nettest.New(t)

	return len(errs) == 0 && compiled.CheckNetwork(g.spec) == nil
}
