package testrun

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	sigsjson "sigs.k8s.io/json"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

// Reasons of a network's condition Progressing, which is also false while a rollout is blocked.
const (
	reasonReconciled  = "Reconciled"
	reasonInvalidSpec = "InvalidSpec"
)

// maxNodes is the limit of a network's schema, which does not apply to the text of an edit.
const maxNodes = 100

// validateEdit returns a mistake in the field apply that is one for every network.
func validateEdit(text []byte) error {
	var edit v1alpha1.PosNetworkSpec
	unknown, err := sigsjson.UnmarshalStrict(text, &edit)
	if err == nil && len(unknown) > 0 {
		err = unknown[0]
	}

	switch {
	case err != nil:
		return fmt.Errorf("not a part of a PosNetwork's spec: %w", err)
	case edit.Hibernate || edit.Paused:
		return errors.New("a test cannot continue on a hibernated or paused network: use stop to stop nodes")
	case edit.Disruption.AllowDestructiveTests:
		return errors.New("a test cannot set disruption.allowDestructiveTests: set it in the PosNetwork")
	}

	for i, v := range edit.Validators {
		switch replicas := ptr.Deref(v.Replicas, 1); {
		case v.Name == "":
			return fmt.Errorf("validators[%d] has no name", i)
		case v.Stake < 0:
			return fmt.Errorf("validators[%d].stake is %d: it must not be negative", i, v.Stake)
		case replicas < 1 || replicas > maxNodes:
			return fmt.Errorf("validators[%d].replicas is %d: it must be from 1 to %d", i, replicas, maxNodes)
		case v.Builder != nil:
			if err := validateRule(v.Builder.When); err != nil {
				return fmt.Errorf("validators[%d]: %w", i, err)
			}
		}
	}
	return validateRule(edit.Builder.When)
}

// validateRule accepts an empty text, which leaves the rule as it is.
func validateRule(text string) error {
	if text == "" {
		return nil
	}

	rule, err := blockbuilder.Compile(text)
	if err == nil {
		_, err = probeRule(rule, 1, 2, 1009, 1_000_000_007)
	}
	return err
}

// previewEdit returns the spec after a valid edit. Of its lists, it merges only the validators.
func previewEdit(spec *v1alpha1.PosNetworkSpec, text []byte) (*v1alpha1.PosNetworkSpec, error) {
	edited := spec.DeepCopy()
	edit := struct {
		*v1alpha1.PosNetworkSpec
		Validators []json.RawMessage `json:"validators"`
	}{PosNetworkSpec: edited}
	if err := json.Unmarshal(text, &edit); err != nil {
		return nil, err
	}

	for _, item := range edit.Validators {
		var v v1alpha1.Validator
		if err := json.Unmarshal(item, &v); err != nil {
			return nil, err
		}

		i := slices.IndexFunc(edited.Validators, func(old v1alpha1.Validator) bool { return old.Name == v.Name })
		if i < 0 {
			edited.Validators = append(edited.Validators, v)
		} else if err := json.Unmarshal(item, &edited.Validators[i]); err != nil {
			return nil, err
		}
	}

	if len(edited.Validators) > maxNodes || len(topology.Validators(edited)) > maxNodes {
		return nil, fmt.Errorf("the network would have more than %d nodes", maxNodes)
	}
	if name := findGenesisChange(spec, edited); name != "" {
		return nil, fmt.Errorf("%s is part of the genesis, and a running network cannot change it", name)
	}
	return edited, nil
}

// findGenesisChange returns an immutable field in which two specs differ; empty: there is none.
func findGenesisChange(before, after *v1alpha1.PosNetworkSpec) string {
	if !equality.Semantic.DeepEqual(before.Staking, after.Staking) {
		return "spec.staking"
	}
	if before.ProtocolVersion != after.ProtocolVersion {
		return "spec.protocolVersion"
	}

	console := after.Console
	console.Enabled = before.Console.Enabled // the only mutable field

	return cmp.Or(
		findChangedField("spec.ledger.", before.Ledger, after.Ledger),
		findChangedField("spec.faucet.", before.Faucet, after.Faucet),
		findChangedField("spec.console.", before.Console, console),
	)
}

func findChangedField[T any](prefix string, before, after T) string {
	a := reflect.ValueOf(before)
	b := reflect.ValueOf(after)
	for i := range a.NumField() {
		if !equality.Semantic.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
			name, _, _ := strings.Cut(a.Type().Field(i).Tag.Get("json"), ",")
			return prefix + name
		}
	}
	return ""
}

// pendingEdit returns the check of the edit that was applied and is not rolled out; nil: there is none.
// The next edit waits for it, because it could revert one that never took effect.
func pendingEdit(status *v1alpha1.PosTestStatus) *v1alpha1.TestCheck {
	return findCheck(status, func(c *v1alpha1.TestCheck) bool {
		isApplied := func(s v1alpha1.TestStepStatus) bool { return s.Name == c.Step && s.Generation > 0 }
		return c.Name == checkApply && c.Result == v1alpha1.CheckUnknown && slices.ContainsFunc(status.Steps, isApplied)
	})
}

// observeEdit decides the check of the pending edit.
func (u *update) observeEdit() {
	c := pendingEdit(u.status)
	if c == nil {
		return
	}

	progressing := meta.FindStatusCondition(u.Network.Status.Conditions, v1alpha1.ConditionProgressing)
	switch generation := u.status.Network.Generation; {
	case u.Network.Status.ObservedGeneration < generation || progressing == nil:
		u.record(c, v1alpha1.CheckUnknown, "the operator has not observed the edit")
	case progressing.Reason != reasonReconciled:
		u.record(c, v1alpha1.CheckUnknown, progressing.Message)
	default:
		issue := u.findPendingStake()
		u.holdIf(c, issue == "", cmp.Or(issue, fmt.Sprintf("the network matches generation %d of its spec", generation)))
	}
}

// findPendingStake returns how the effective stakes differ from the spec; empty: they do not. A network is
// reconciled as soon as its new stakes are committed, which is before they count.
func (u *update) findPendingStake() string {
	if u.Network.Spec.Staking != nil {
		return u.findPendingBond()
	}

	reason := "a new stake counts two blocks after its record"
	if u.isChainIdle() {
		reason += ", and the chain is idle: add a load, and wait for the edit with until"
	}

	var total int64
	for _, v := range topology.Validators(&u.Network.Spec) {
		total += toInt64(v.Stake)
		if stake := u.row(v.Name).Stake; stake != toInt64(v.Stake) {
			return fmt.Sprintf("the effective stake of %s is %d, not %d: %s", v.Name, stake, v.Stake, reason)
		}
	}

	if stake := u.Network.Status.TotalStake; stake != total { // a removed validator still counts
		return fmt.Sprintf("the total effective stake is %d, not %d: %s", stake, total, reason)
	}
	return ""
}

// isChainIdle reports whether the chain has a quorum, but its builder rules ask for no block soon.
func (u *update) isChainIdle() bool {
	load := u.test.load
	if current, _ := u.step(); current.isFinal {
		load = nil // it has stopped
	}
	return u.explainQuorum() == "" && !forecastBlock(u.Network, load).isPrompt()
}

// failEdit ends the test because an edit was not rolled out within a time limit.
func (u *update) failEdit(c *v1alpha1.TestCheck, limit time.Duration) outcome {
	progressing := meta.FindStatusCondition(u.Network.Status.Conditions, v1alpha1.ConditionProgressing)
	if progressing != nil && progressing.Reason == reasonInvalidSpec {
		return u.giveUp(c, "the edit was rejected: "+c.Evidence)
	}
	if progressing != nil && progressing.Reason == reasonReconciled && u.findPendingStake() != "" && u.isChainIdle() {
		return u.giveUp(c, "the edit has not taken effect: "+c.Evidence)
	}
	return u.violate(c, fmt.Sprintf("the network did not match its new spec within %v: %s", limit, c.Evidence))
}
