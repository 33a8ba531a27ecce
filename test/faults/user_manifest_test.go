package faults_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const (
	networkName = "random"
	devAccounts = 10
	// keepBlocks is the smallest value that prunes.
	keepBlocks = 1000
	// proposeTimeout is short, so that failed rounds cost little time.
	proposeTimeout = 400 * time.Millisecond
	// maxNodes lets several networks run on two processors.
	maxNodes = 6
)

var nodeNames = []string{"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy"}

// pace is when a network makes blocks. Each rule is true while a record waits.
type pace struct{ rule, minBlockInterval string }

var (
	onDemand = pace{"pool.size >= 1", "50ms"}
	onTimer  = pace{"true", "300ms"}
	slowly   = pace{"true", "2s"} // above the propose timeout, so that faster validators would decide without a slow one
)

// manifest is what the user has written.
type manifest struct {
	stakes   map[string]uint64
	founders []string
	archives []string // also of nodes that may be added
	pace     pace
	revision int // of the nodes' configuration

	hasStaking, hasGuests, isHibernated, isPaused bool
}

func randomManifest(random *rand.Rand) *manifest {
	m := &manifest{
		stakes:     map[string]uint64{},
		founders:   nodeNames[:pick(random, 1, 2, 2, 3, 4)],
		pace:       pick(random, onDemand, onDemand, onTimer),
		hasStaking: random.IntN(2) == 0,
	}
	m.hasGuests = !m.hasStaking && random.IntN(2) == 0

	for _, name := range m.founders {
		m.stakes[name] = pick[uint64](random, 1000, 1000, 1000, 1500)
	}
	for range pick(random, 0, 1, 1, 2) {
		m.archives = append(m.archives, pick(random, nodeNames[:maxNodes-1]...))
	}
	return m
}

func (m *manifest) names() []string { return slices.Sorted(maps.Keys(m.stakes)) }

func (m *manifest) isArchive(node string) bool { return slices.Contains(m.archives, node) }

func (m *manifest) largestStake() uint64 { return slices.Max(slices.Collect(maps.Values(m.stakes))) }

func (m *manifest) sum(names []string) (stake uint64) {
	for _, name := range names {
		stake += m.stakes[name]
	}
	return stake
}

// rule includes the revision, so that the status of a node shows whether a rollout has reached it.
func (m *manifest) rule() string { return fmt.Sprintf("%s && %d >= 0", m.pace.rule, m.revision) }

// String returns the manifest on one line.
func (m *manifest) String() string {
	var validators []string
	for _, name := range m.names() {
		var storage string
		if m.isArchive(name) {
			storage = ", storage: {archive: true}"
		}
		validators = append(validators, fmt.Sprintf("{name: %s, stake: %d%s}", name, m.stakes[name], storage))
	}

	spec := []string{
		"validators: [" + strings.Join(validators, ", ") + "]",
		fmt.Sprintf("hibernate: %t, paused: %t", m.isHibernated, m.isPaused),
		fmt.Sprintf("builder: {when: %q}", m.rule()),
		fmt.Sprintf("consensus: {minBlockInterval: %s, proposeTimeout: %v}", m.pace.minBlockInterval, proposeTimeout),
		fmt.Sprintf("ledger: {devAccounts: {count: %d, balance: 1000000000000}}", devAccounts),
		fmt.Sprintf("storage: {keepBlocks: %d}", keepBlocks),
	}
	if m.hasStaking {
		spec = append(spec, "staking: {epochBlocks: 5, unbondingBlocks: 100, downtime: {windowBlocks: 20, jailBlocks: 10}}")
	}
	if m.hasGuests {
		spec = append(spec, "console: {enabled: true, guests: true}")
	}

	return fmt.Sprintf("{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: %s}, spec: {%s}}",
		networkName, strings.Join(spec, ", "))
}

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// filter returns the values that satisfy a condition.
func filter[T any](values []T, keeps func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(values), func(v T) bool { return !keeps(v) })
}

func without(names, omitted []string) []string {
	return filter(names, func(name string) bool { return !slices.Contains(omitted, name) })
}
