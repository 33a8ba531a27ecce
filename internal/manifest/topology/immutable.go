package topology

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/genesis"
)

// This file lists the fields of a network's spec that are part of its genesis, so that a running network cannot
// change them. The CRD has rules for the same fields, and a test in config/crd compares the two.

// chainRules are what a genesis has taken from the immutable fields, apart from its accounts.
type chainRules struct {
	genesis.Params

	Version  uint32
	Snapshot string
}

type spec = v1alpha1.PosNetworkSpec

// genesisField is a part of the spec, and what it becomes in a genesis.
type genesisField struct {
	path   string
	inSpec func(*spec) any
	// changes describes how two chains differ in this field.
	changes func(path string, old, now chainRules) []string
}

var genesisFields = []genesisField{
	{"spec.protocolVersion", func(s *spec) any { return s.ProtocolVersion }, rule(func(r chainRules) any { return r.Version })},
	{"spec.ledger.openAccounts", func(s *spec) any { return s.Ledger.OpenAccounts }, rule(func(r chainRules) any { return r.OpenAccounts })},
	{"spec.ledger.snapshot", func(s *spec) any { return s.Ledger.Snapshot }, rule(func(r chainRules) any { return r.Snapshot })},
	{"spec.ledger.blockReward", func(s *spec) any { return s.Ledger.BlockReward }, rule(func(r chainRules) any { return r.BlockReward })},
	{"spec.ledger.maxDataBytes", func(s *spec) any { return s.Ledger.MaxDataBytes }, rule(func(r chainRules) any { return r.MaxDataBytes })},
	{"spec.staking", func(s *spec) any { return s.Staking }, stakingChanges},
	{
		"spec.ledger.maxUnsignedPerSecond", func(s *spec) any { return s.Ledger.MaxUnsignedPerSecond },
		limit(hasUnsignedRecords, func(r chainRules) any { return r.MaxUnsignedPerSecond }),
	},
	{"spec.faucet.enabled", func(s *spec) any { return s.Faucet.Enabled }, rule(func(r chainRules) any { return r.Faucet })},
	{
		"spec.faucet.maxAmount", func(s *spec) any { return s.Faucet.MaxAmount },
		limit(hasFaucet, func(r chainRules) any { return r.FaucetMax }),
	},
	{"spec.console.guests", func(s *spec) any { return s.Console.Guests }, rule(func(r chainRules) any { return r.Guests })},
	{
		"spec.console.maxGuests", func(s *spec) any { return s.Console.MaxGuests },
		limit(hasGuests, func(r chainRules) any { return r.MaxGuests }),
	},
	{
		"spec.console.maxBalance", func(s *spec) any { return s.Console.MaxBalance },
		limit(hasGuests, func(r chainRules) any { return r.MaxGuestBalance }),
	},
	{"spec.ledger.accounts", func(s *spec) any { return s.Ledger.Accounts }, noRule},
	{"spec.ledger.devAccounts", func(s *spec) any { return s.Ledger.DevAccounts }, noRule},
}

// ChangedField returns the path of the first immutable field in which two specs differ.
func ChangedField(before, after *v1alpha1.PosNetworkSpec) (path string, isChanged bool) {
	for _, f := range genesisFields {
		if !equality.Semantic.DeepEqual(f.inSpec(before), f.inSpec(after)) {
			return f.path, true
		}
	}

	return "", false
}

// changedRules describes each field in which the rules of two chains differ. The caller compares their accounts.
func changedRules(old, now chainRules) (changes []string) {
	for _, f := range genesisFields {
		changes = append(changes, f.changes(f.path, old, now)...)
	}

	return changes
}

// describeChange describes the change of one value. It returns nothing if there is none.
func describeChange(path string, old, now any) []string {
	if old == now {
		return nil
	}

	return []string{fmt.Sprintf("%s was %v and is now %v", path, old, now)}
}

// rule is for a field that becomes one value of the genesis.
func rule(value func(chainRules) any) func(string, chainRules, chainRules) []string {
	return func(path string, old, now chainRules) []string { return describeChange(path, value(old), value(now)) }
}

// limit is like rule, for a value that a genesis has only while a feature is enabled.
func limit(isEnabled func(chainRules) bool, value func(chainRules) any) func(string, chainRules, chainRules) []string {
	return func(path string, old, now chainRules) []string {
		if !isEnabled(old) || !isEnabled(now) {
			return nil
		}
		return describeChange(path, value(old), value(now))
	}
}

// noRule is for a field that only sets balances.
func noRule(string, chainRules, chainRules) []string { return nil }

func hasUnsignedRecords(r chainRules) bool { return r.MaxUnsignedPerSecond > 0 }
func hasFaucet(r chainRules) bool          { return r.Faucet }
func hasGuests(r chainRules) bool          { return r.Guests }

func stakingChanges(path string, oldRules, newRules chainRules) []string {
	old, now := oldRules.Staking, newRules.Staking
	if old.Enabled() != now.Enabled() {
		presence := map[bool]string{true: "set", false: "absent"}
		return describeChange(path, presence[old.Enabled()], presence[now.Enabled()])
	}

	return slices.Concat(
		describeChange(path+".epochBlocks", old.EpochBlocks, now.EpochBlocks),
		describeChange(path+".unbondingBlocks", old.UnbondingBlocks, now.UnbondingBlocks),
		describeChange(path+".maxDelegationPercent", old.MaxDelegationPercent, now.MaxDelegationPercent),
		describeChange(path+".doubleSign.slashPercent", old.DoubleSign.SlashPercent, now.DoubleSign.SlashPercent),
		describeChange(path+".downtime.windowBlocks", old.Downtime.WindowBlocks, now.Downtime.WindowBlocks),
		describeChange(path+".downtime.minSignedPercent", old.Downtime.MinSignedPercent, now.Downtime.MinSignedPercent),
		describeChange(path+".downtime.slashPercent", old.Downtime.SlashPercent, now.Downtime.SlashPercent),
		describeChange(path+".downtime.jailBlocks", old.Downtime.JailBlocks, now.Downtime.JailBlocks),
	)
}
