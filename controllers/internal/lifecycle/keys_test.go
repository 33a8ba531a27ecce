package lifecycle

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func privateKeys(seed byte) config.Keys {
	return config.Keys{Sign: types.NewPrivateKey(types.Hash{seed}), VRF: types.NewPrivateKey(types.Hash{seed, 1})}
}

func publicKeys(seed byte) topology.Keys {
	k := privateKeys(seed)
	return topology.Keys{Sign: k.Sign.Public(), VRF: k.VRF.Public()}
}

func TestKeyStates(t *testing.T) {
	type change = func(*Identity)
	secret := func(seed byte) change {
		return func(id *Identity) { id.Secret = resources.KeysSecret(newFixture().Network, "a", privateKeys(seed)) }
	}
	onChain := func(seed byte) change {
		return func(id *Identity) {
			k := publicKeys(seed)
			id.Chain.Validators = append(id.Chain.Validators, message.Validator{Name: "a", Key: k.Sign, VRFKey: k.VRF})
		}
	}
	inGenesis := func(seed byte) change {
		return func(id *Identity) {
			k := publicKeys(seed)
			id.Genesis.Validators = append(id.Genesis.Validators, genesis.Validator{Name: "a", Key: k.Sign, VRFKey: k.VRF})
		}
	}
	inSet := func(seed byte) change {
		return func(id *Identity) {
			k := publicKeys(seed)
			id.StatefulSet = &appsv1.StatefulSet{}
			id.StatefulSet.Annotations = map[string]string{v1alpha1.AnnotationKey: k.Sign.String(), v1alpha1.AnnotationVRFKey: k.VRF.String()}
		}
	}
	without := func(annotation string) change {
		return func(id *Identity) { delete(id.StatefulSet.Annotations, annotation) }
	}
	damaged := func(id *Identity) { id.Secret = &corev1.Secret{} }
	noChain := func(id *Identity) { id.Chain = nil }
	outdated := func(id *Identity) { id.IsChainOutdated = true }
	noGenesis := func(id *Identity) { id.Genesis = nil }
	isNew := func(id *Identity) { id.NeedsGenesis = true }
	leaving := func(id *Identity) { id.Leaving = []string{"a"} }
	paused := func(id *Identity) { id.Spec.Paused = true }

	for name, tt := range map[string]struct {
		changes  []change
		want     KeyState
		expected byte // the seed, if keys are in use
	}{
		"a new validator":           {nil, KeysNew, 0},
		"a new network":             {[]change{noChain, noGenesis, isNew}, KeysNew, 0},
		"it joins again":            {[]change{inGenesis(1)}, KeysNew, 0},
		"the chain is unknown":      {[]change{noChain}, KeysPending, 0},
		"the chain is outdated":     {[]change{noChain, outdated, inGenesis(1)}, KeysPending, 0},
		"the network is paused":     {[]change{paused}, KeysNotNeeded, 0},
		"the genesis is lost":       {[]change{noChain, noGenesis}, KeysNotNeeded, 0},
		"it leaves and had no keys": {[]change{leaving}, KeysNotNeeded, 0},

		"missing, on the chain":       {[]change{onChain(1), inSet(2)}, KeysMissing, 1},
		"missing, in a StatefulSet":   {[]change{inSet(2)}, KeysMissing, 2},
		"missing, after new keys":     {[]change{noChain, inSet(2), inGenesis(3)}, KeysMissing, 2},
		"missing, in the genesis":     {[]change{noChain, inGenesis(3)}, KeysMissing, 3},
		"missing while it leaves":     {[]change{leaving, onChain(1)}, KeysMissing, 1},
		"missing, and may have left":  {[]change{leaving, noChain, inSet(2)}, KeysMissing, 2},
		"missing after it has left":   {[]change{leaving, inSet(2)}, KeysRetired, 2},
		"a StatefulSet lacks a key":   {[]change{inSet(2), without(v1alpha1.AnnotationKey)}, KeysNew, 0},
		"a StatefulSet lacks its VRF": {[]change{inSet(2), without(v1alpha1.AnnotationVRFKey)}, KeysNew, 0},

		"stored, and not in use":      {[]change{secret(1)}, KeysValid, 0},
		"stored, and on the chain":    {[]change{secret(1), onChain(1)}, KeysValid, 1},
		"stored since the genesis":    {[]change{secret(1), noChain, inGenesis(3)}, KeysValid, 0},
		"others are on the chain":     {[]change{secret(1), onChain(2), inSet(1)}, KeysMismatch, 2},
		"others are in a StatefulSet": {[]change{secret(1), inSet(2)}, KeysMismatch, 2},
		"damaged, and in use":         {[]change{damaged, onChain(1)}, KeysUnreadable, 1},
		"damaged, and not in use":     {[]change{damaged}, KeysInvalid, 0},
	} {
		id := Identity{
			Name: "a", Spec: &v1alpha1.PosNetworkSpec{}, Leaving: []string{"b"},
			Genesis: &genesis.Genesis{Validators: []genesis.Validator{{Name: "b"}}},
			Chain:   &message.Validators{Validators: []message.Validator{{Name: "b"}}},
		}
		for _, change := range tt.changes {
			change(&id)
		}

		got := id.Check()
		if got.State != tt.want {
			t.Errorf("%s: got state %d, want %d", name, got.State, tt.want)
		}
		if tt.expected > 0 && got.Expected != publicKeys(tt.expected) {
			t.Errorf("%s: the keys %v are expected", name, got.Expected)
		}
		if tt.want == KeysValid && got.Stored.Sign.Public() != publicKeys(1).Sign {
			t.Errorf("%s: the stored key is %v", name, got.Stored.Sign.Public())
		}
	}
}

func TestLeaving(t *testing.T) {
	chain := &message.Validators{Validators: []message.Validator{{Name: "a"}, {Name: "c"}}}

	for name, tt := range map[string]struct {
		change func(*fixture)
		chain  *message.Validators
		want   string
	}{
		"they have StatefulSets":           {unchanged, chain, "b c"},
		"one is on the chain":              {(*fixture).removeStatefulSets, chain, "c"},
		"it has no keys":                   {func(f *fixture) { f.remove("alpha-b", "alpha-c") }, chain, ""},
		"a retained chain":                 {(*fixture).removeStatefulSets, nil, "b c"},
		"the genesis counts only at first": {func(f *fixture) { delete(f.StatefulSets, "b") }, nil, "c"},
		"nothing is known": {func(f *fixture) {
			f.removeStatefulSets()
			f.genesis = nil
		}, nil, ""},
	} {
		f := newFixture()
		f.Network.Spec.Validators = f.Network.Spec.Validators[:1]

		tt.change(f)
		if got := strings.Join(f.Leaving(f.genesis, tt.chain), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
