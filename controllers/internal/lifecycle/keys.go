package lifecycle

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// Identity is what determines the keys of one validator. A pointer is nil if its value is missing or unknown.
type Identity struct {
	Name        string
	Secret      *corev1.Secret
	StatefulSet *appsv1.StatefulSet

	Spec         *v1alpha1.PosNetworkSpec
	Genesis      *genesis.Genesis
	NeedsGenesis bool // there is no genesis, and never was
	Chain        *message.Validators
	Leaving      []string // see Cluster.Leaving

	// IsChainOutdated says why Chain is unknown: nodes respond, but only with earlier validators.
	IsChainOutdated bool
}

// KeyState says whether a pod may start with the keys of a validator, and whether they may be generated.
type KeyState int

// The states of keys.
const (
	KeysNotNeeded KeyState = iota // there are none, and none may be generated
	KeysPending                   // the chain is unknown, and may have a validator with this name and another key
	KeysNew                       // they must be generated
	KeysValid
	KeysInvalid // the Secret is unreadable, and no keys are in use

	// In these states, keys are in use that the operator does not have.
	KeysUnreadable
	KeysMismatch // the Secret has others
	KeysMissing
	KeysRetired // the validator has left, and the operator may have deleted its Secret before its StatefulSet
)

// KeyCheck is the result of Identity.Check.
type KeyCheck struct {
	State    KeyState
	Stored   config.Keys   // with KeysValid and KeysMismatch
	Expected topology.Keys // if keys are in use
	Err      error         // with KeysInvalid and KeysUnreadable
}

// Check compares the Secret with the keys in use. Keys that a chain may depend on are never replaced.
func (id Identity) Check() KeyCheck {
	expected, isInUse := id.expectedKeys()
	if id.Secret == nil {
		return KeyCheck{State: id.stateWithoutSecret(isInUse), Expected: expected}
	}

	stored, err := resources.ReadKeys(id.Secret)
	check := KeyCheck{State: KeysValid, Stored: stored, Expected: expected, Err: err}
	switch {
	case err != nil && isInUse:
		check.State = KeysUnreadable
	case err != nil:
		check.State = KeysInvalid
	case isInUse && expected.Sign != stored.Sign.Public():
		check.State = KeysMismatch
	}
	return check
}

func (id Identity) stateWithoutSecret(isInUse bool) KeyState {
	isMember := func(v message.Validator) bool { return v.Name == id.Name }
	isLeaving := slices.Contains(id.Leaving, id.Name)
	hasLeft := isLeaving && id.Chain != nil && !slices.ContainsFunc(id.Chain.Validators, isMember)
	isGenesisLost := id.Genesis == nil && !id.NeedsGenesis

	switch {
	case isInUse && hasLeft:
		return KeysRetired
	case isInUse:
		return KeysMissing
	case id.Spec.Paused, isGenesisLost, isLeaving:
		return KeysNotNeeded
	case id.Chain == nil && !id.NeedsGenesis:
		return KeysPending
	}
	return KeysNew
}

// expectedKeys returns the public keys according to the chain; if that is unknown, to the StatefulSet; without one, to
// the genesis.
func (id Identity) expectedKeys() (keys topology.Keys, isInUse bool) {
	if id.Chain != nil {
		for _, v := range id.Chain.Validators {
			if v.Name == id.Name {
				return topology.Keys{Sign: v.Key, VRF: v.VRFKey}, true
			}
		}
	}
	if id.StatefulSet != nil {
		return PublicKeys(id.StatefulSet)
	}

	// A Secret takes precedence, because the validator may have joined again with new keys. So does a chain that will
	// be known soon, because the validator may have left it.
	if id.Chain == nil && !id.IsChainOutdated && id.Genesis != nil && id.Secret == nil {
		for _, v := range id.Genesis.Validators {
			if v.Name == id.Name {
				return topology.Keys{Sign: v.Key, VRF: v.VRFKey}, true
			}
		}
	}
	return topology.Keys{}, false
}

// PublicKeys returns the keys in the annotations of a StatefulSet.
func PublicKeys(s *appsv1.StatefulSet) (keys topology.Keys, ok bool) {
	signErr := keys.Sign.UnmarshalText([]byte(s.Annotations[v1alpha1.AnnotationKey]))
	vrfErr := keys.VRF.UnmarshalText([]byte(s.Annotations[v1alpha1.AnnotationVRFKey]))

	return keys, signErr == nil && vrfErr == nil
}

// Leaving returns the validators that are not in the spec, and must run until they have left the chain. For the chain
// of an earlier network, these are the validators of its genesis that have keys: without them there may be no quorum.
// g and chain can be nil.
func (c Cluster) Leaving(g *genesis.Genesis, chain *message.Validators) []string {
	var members []string
	if chain != nil {
		for _, v := range chain.Validators {
			members = append(members, v.Name)
		}
	} else if g != nil && len(c.StatefulSets) == 0 {
		for _, v := range g.Validators {
			members = append(members, v.Name)
		}
	}

	desired := topology.ValidatorNames(&c.Network.Spec)
	leaving := slices.DeleteFunc(members, func(name string) bool { return slices.Contains(desired, name) || !c.hasKeys(name) })
	for name := range c.StatefulSets {
		if !slices.Contains(desired, name) {
			leaving = append(leaving, name)
		}
	}
	slices.Sort(leaving)

	return slices.Compact(leaving)
}

func (c Cluster) hasKeys(validator string) bool {
	name := resources.KeysName(c.Network.Name, validator)

	return slices.ContainsFunc(c.Objects, func(o resources.Object) bool {
		_, isSecret := o.(*corev1.Secret)
		return isSecret && o.GetName() == name
	})
}
