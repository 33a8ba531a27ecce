package plan

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// MergeSettings returns a manifest with the edits of posnet set, and without some validators. The result is valid.
func MergeSettings(m *v1alpha1.PosNetwork, edits []json.RawMessage, remove []string) (_ *v1alpha1.PosNetwork, err error) {
	if m, err = mergeEdits(m, edits); err != nil {
		return nil, err
	}
	if m, err = withoutValidators(m, remove); err != nil {
		return nil, err
	}
	if _, err := blockbuilder.Compile(m.Spec.Builder.When); err != nil {
		return nil, fmt.Errorf("invalid settings: spec.builder.when: %w", err)
	}
	if err := manifest.CheckRegions(m); err != nil {
		return nil, fmt.Errorf("invalid settings%w", err)
	}

	return m, nil
}

func mergeEdits(m *v1alpha1.PosNetwork, edits []json.RawMessage) (_ *v1alpha1.PosNetwork, err error) {
	for _, edit := range edits {
		if m, err = manifest.Merge(m, edit); err != nil {
			return nil, fmt.Errorf("invalid settings%w", err)
		}
	}

	return m, nil
}

// CheckKept returns an error if the wait of posnet set has ended because another edit has undone or paused its settings.
func CheckKept(applied, now *v1alpha1.PosNetwork, edits []json.RawMessage, remove []string, lines admin.CommandLines) error {
	switch {
	case equality.Semantic.DeepEqual(applied.Spec, now.Spec):
		return nil
	case !hasSettings(now, edits, remove):
		return errors.New("a reset or another edit has replaced the settings: run the command again")
	case now.Spec.Paused && !applied.Spec.Paused:
		return fmt.Errorf(`the network was paused during the change: to complete it, run "%s"`, lines.Command("set", "paused: false"))
	}
	return nil
}

func hasSettings(m *v1alpha1.PosNetwork, edits []json.RawMessage, remove []string) bool {
	again, err := mergeEdits(m, edits)
	if err != nil {
		return false
	}

	isRemoved := func(v v1alpha1.Validator) bool { return slices.Contains(remove, v.Name) }
	again = again.DeepCopy()
	again.Spec.Validators = slices.DeleteFunc(again.Spec.Validators, isRemoved)

	return equality.Semantic.DeepEqual(again.Spec, m.Spec)
}

func withoutValidators(m *v1alpha1.PosNetwork, names []string) (*v1alpha1.PosNetwork, error) {
	listed := listedNames(&m.Spec)
	for _, name := range names {
		if slices.Contains(listed, name) {
			continue
		}

		if slices.Contains(topology.ValidatorNames(&m.Spec), name) {
			return nil, fmt.Errorf("cannot remove %s, because it is a replica: lower the replicas of its validator", name)
		}
		return nil, fmt.Errorf("cannot remove %.64q: must be one of %s", name, strings.Join(listed, ", "))
	}

	m = m.DeepCopy()
	m.Spec.Validators = slices.DeleteFunc(m.Spec.Validators, func(v v1alpha1.Validator) bool { return slices.Contains(names, v.Name) })

	m, err := manifest.Merge(m, []byte("{}")) // validates the rest
	if err != nil {
		return nil, fmt.Errorf("cannot remove %s%w", strings.Join(names, ", "), err)
	}
	return m, nil
}

// listedNames returns the names in spec.validators, without those of replicas.
func listedNames(spec *v1alpha1.PosNetworkSpec) (names []string) {
	for _, v := range spec.Validators {
		names = append(names, v.Name)
	}

	return names
}

// AddedValidators returns the names that an edit adds to spec.validators.
func AddedValidators(current, next *v1alpha1.PosNetworkSpec) []string {
	known := listedNames(current)

	return slices.DeleteFunc(listedNames(next), func(name string) bool { return slices.Contains(known, name) })
}

// CheckSettings returns why the chain of a genesis would not apply the result of MergeSettings.
func CheckSettings(g *genesis.Genesis, current, next *v1alpha1.PosNetwork) error {
	changes, err := topology.ImmutableChanges(g, next.Name, &next.Spec)
	if err != nil {
		return err
	}
	if changes != "" {
		return fmt.Errorf("%s: this needs a new chain: %s", changes, admin.ResetAdvice)
	}

	onlyPaused := current.Spec
	onlyPaused.Paused = true
	if next.Spec.Paused && !equality.Semantic.DeepEqual(next.Spec, onlyPaused) {
		return errors.New(`the network is paused, and would not apply the settings: add "paused: false"`)
	}

	return nil
}

// CheckBans returns an error if an edit changes a banned validator, which the control loop would skip without a word.
func CheckBans(current, next *v1alpha1.PosNetworkSpec, pools []message.StakingValidator, lines admin.CommandLines) error {
	for _, v := range next.Validators {
		isBanned := func(pool message.StakingValidator) bool {
			return pool.Name == v.Name && pool.State == message.ValidatorBanned
		}
		isChanged := func(old v1alpha1.Validator) bool {
			return old.Name == v.Name && (old.Stake != v.Stake || old.CommissionPercent != v.CommissionPercent)
		}

		isSingle := ptr.Deref(v.Replicas, 1) == 1 // otherwise the edit applies to the other replicas
		isFrozen := isSingle && v.Stake > 0 && slices.ContainsFunc(pools, isBanned)
		if isFrozen && slices.ContainsFunc(current.Validators, isChanged) {
			return fmt.Errorf(`%s is banned, so its stake and commission cannot change: run "%s", and add a validator with another name`,
				v.Name, lines.Command("set", "--remove", v.Name))
		}
	}

	return nil
}
