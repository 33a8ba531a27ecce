package testfault

import (
	"errors"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Contradiction is a validator with a fault that excludes another one of it.
type Contradiction struct {
	*Kind
	Validator string
}

// FindContradictions returns one for each fault that has any.
func FindContradictions(faults []Fault) (found []Contradiction) {
	for _, f := range faults {
		excluded := Listed(faults, f.Excludes...)
		if i := slices.IndexFunc(f.Validators, func(v string) bool { return slices.Contains(excluded, v) }); i >= 0 {
			found = append(found, Contradiction{Kind: f.Kind, Validator: f.Validators[i]})
		}
	}
	return found
}

// CheckEffect rejects faults that cannot have an effect.
func CheckEffect(faults []Fault, nodes []topology.Validator, names []string) error {
	network := Apply(faults, names)
	for _, f := range faults {
		listsAll := f.Field == Disconnect && len(f.Validators) == len(names)
		if f.Links != nil && (listsAll || network.CountLinks(f.Links) == 0) {
			return errors.New(f.Links.NoEffect)
		}

		for _, v := range nodes {
			if f.Misbehavior != nil && v.Stake == 0 && slices.Contains(f.Validators, v.Name) {
				return fmt.Errorf("%s has no effect on the full node %s: list a validator with stake", f.Field, v.Name)
			}
		}
	}

	return CheckHeard(faults, names)
}

// CheckHeard rejects equivocation that no node could notice.
func CheckHeard(faults []Fault, names []string) error {
	network := Apply(faults, names)
	for _, name := range Listed(faults, Equivocate) {
		if !network.IsHeard(name) {
			return fmt.Errorf("equivocate has no effect, because %s is cut off from all nodes that could get evidence: "+
				"use one after the other", name)
		}
	}
	return nil
}

// CheckStake rejects faults that could fork the chain or lose its blocks.
func CheckStake(faults []Fault, nodes []topology.Validator) error {
	names := Listed(faults, Wipe) // a new node is not on the chain yet
	for _, v := range nodes {
		names = append(names, v.Name)
	}
	groups := Apply(faults, names).Groups()

	var total, equivocating uint64
	honest := map[int]uint64{}
	faulty := Listed(faults, Wipe, Stop, Withhold)
	for _, v := range nodes {
		total += v.Stake
		if slices.Contains(Listed(faults, Equivocate), v.Name) {
			equivocating += v.Stake
		} else if !slices.Contains(faulty, v.Name) {
			honest[groups[v.Name]] += v.Stake
		}
	}

	if equivocating > 0 && quorum.IsBlockedBy(equivocating, total) {
		return fmt.Errorf(
			"equivocate lists %d of %d stake, and a third or more can fork the chain: list fewer validators",
			equivocating, total)
	}
	for _, name := range Listed(faults, Wipe) {
		if stake := honest[groups[name]]; !quorum.IsReached(stake, total) {
			return fmt.Errorf("the others cannot restore %s after wipe: its peers without faults hold %d of %d stake, "+
				"and a quorum needs %d: wipe a validator with less stake, or end the other faults", name, stake, total, quorum.Needed(total))
		}
	}
	return nil
}

// CheckArchive rejects a test that wipes all archives of a manifest, because a test cannot accept the loss of their blocks.
func CheckArchive(faults []Fault, nodes []topology.Validator) error {
	var wiped []string
	for _, v := range nodes {
		switch {
		case v.KeepBlocks > 0:
		case slices.Contains(Listed(faults, Wipe), v.Name):
			wiped = append(wiped, v.Name)
		default:
			return nil
		}
	}

	if len(wiped) > 0 {
		return fmt.Errorf("the others cannot restore %s after wipe, because they prune old blocks: add a new node as another archive",
			ListNames(wiped))
	}
	return nil
}

// Jails reports whether a network jails validators that are absent.
func Jails(network *v1alpha1.PosNetworkSpec) bool {
	return network.Staking != nil && ptr.Deref(network.Staking.Downtime.MinSignedPercent, 0) > 0
}

// BurnsDowntime reports whether it also slashes them.
func BurnsDowntime(network *v1alpha1.PosNetworkSpec) bool {
	return Jails(network) && network.Staking.Downtime.SlashPercent > 0
}
