package topology

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ImmutableChanges describes the changes of a manifest that no running network can adopt: of its name,
// its validity rules and its initial balances. Validators and stakes are not among them, because
// stake records change these. It returns an empty string if there are none.
func ImmutableChanges(g *genesis.Genesis, name string, spec *v1alpha1.PosNetworkSpec) (string, error) {
	accounts, err := mergeAccounts(name, spec, nil, g.Version() > 0)
	if err != nil {
		return "", err
	}

	old := chainRules{Params: g.Params, Version: g.Version()}
	now := chainRules{Params: params(spec), Version: cmp.Or(uint32(spec.ProtocolVersion), g.Version()), Snapshot: spec.Ledger.Snapshot}
	before := g.Accounts
	if g.Origin != nil {
		old.Snapshot = strings.TrimPrefix(g.Origin.Snapshot, replacedSnapshot)
		before, accounts = addedAccounts(g, accounts)
	}

	changes := slices.Concat(describeChange("metadata.name", g.Name, name), changedRules(old, now))
	if a := changedAccount(before, accounts); a != nil { // there may be hundreds
		changes = append(changes, describeChange(balanceField(*a), balances(before)[*a], balances(accounts)[*a])...)
	}
	return strings.Join(changes, "; "), nil
}

// addedAccounts returns the initial and the specified state of the accounts that a spec adds to those
// of a snapshot. The snapshot determines all others: dev accounts that it contains, and every account
// if the network was restored or returned to a snapshot of its own.
func addedAccounts(g *genesis.Genesis, specified []genesis.Account) (old, now []genesis.Account) {
	if g.Origin.Name == g.Name || isRestored(g.Origin) {
		return nil, nil
	}
	now = slices.DeleteFunc(specified, func(a genesis.Account) bool { return devAccountName(a.Account) != "" })
	added := balances(now)
	for _, a := range g.Accounts {
		if _, ok := added[a.Account]; ok {
			old = append(old, a)
		}
	}
	return old, now
}

// changedAccount returns the first account whose balance differs; nil: there is none.
func changedAccount(old, now []genesis.Account) *types.Account {
	a, b := balances(old), balances(now)
	for _, one := range slices.Concat(old, now) {
		if a[one.Account] != b[one.Account] {
			return &one.Account
		}
	}
	return nil
}

func balances(accounts []genesis.Account) map[types.Account]uint64 {
	m := make(map[types.Account]uint64, len(accounts))
	for _, a := range accounts {
		m[a.Account] = a.Balance
	}
	return m
}

// StakeChange is the change of one validator's stake. With staking, this is its configured stake.
type StakeChange struct {
	Name     string
	Key      types.PublicKey
	VRFKey   types.PublicKey
	OldStake uint64 // tokens; 0: the validator joins
	Stake    uint64 // tokens; 0: the validator leaves

	// With staking, each record also sets the commission and the maintenance.
	OldCommissionPercent uint64
	CommissionPercent    uint64
	Maintenance          bool
}

// StakeChanges returns the changes from the validators by the newest block to the desired ones: first
// decreases, then increases and new validators, then validators that leave. The total never becomes
// 0 in between.
func StakeChanges(chain message.Validators, desired []genesis.Validator) []StakeChange {
	old := map[types.PublicKey]uint64{}
	for _, v := range chain.Validators {
		old[v.Key] = v.Stake
	}
	var decreases, increases, leaving []StakeChange
	remains := make(map[types.PublicKey]bool, len(desired))
	for _, v := range desired {
		remains[v.Key] = true
		c := StakeChange{Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, OldStake: old[v.Key], Stake: v.Stake}
		if c.Stake < c.OldStake {
			decreases = append(decreases, c)
		} else if c.Stake > c.OldStake {
			increases = append(increases, c)
		}
	}
	for _, v := range chain.Validators {
		if v.Stake > 0 && !remains[v.Key] {
			leaving = append(leaving, StakeChange{Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, OldStake: v.Stake})
		}
	}
	slices.SortFunc(leaving, func(a, b StakeChange) int { return bytes.Compare(a.Key[:], b.Key[:]) })
	return slices.Concat(decreases, increases, leaving)
}

// Record returns the stake record of the change, without time, nonce and signature.
func (c StakeChange) Record() *types.Record {
	return &types.Record{
		Type: types.StakeChange, Validator: c.Key, VRFKey: c.VRFKey, Name: c.Name, Stake: c.Stake,
		CommissionPercent: c.CommissionPercent, Maintenance: c.Maintenance,
	}
}

// String describes the change in a clause.
func (c StakeChange) String() string {
	switch {
	case c.OldStake == 0:
		return fmt.Sprintf("%s joins with a stake of %d", c.Name, c.Stake)
	case c.Stake == 0:
		return fmt.Sprintf("%s leaves with its stake of %d", c.Name, c.OldStake)
	case c.Stake == c.OldStake && c.CommissionPercent != c.OldCommissionPercent:
		return fmt.Sprintf("the commission of %s changes from %d%% to %d%%",
			c.Name, c.OldCommissionPercent, c.CommissionPercent)
	}
	return fmt.Sprintf("the stake of %s changes from %d to %d", c.Name, c.OldStake, c.Stake)
}

// FormatChanges describes several changes, separated by commas.
func FormatChanges(changes []StakeChange) string {
	descriptions := make([]string, len(changes))
	for i, c := range changes {
		descriptions[i] = c.String()
	}
	return strings.Join(descriptions, ", ")
}
