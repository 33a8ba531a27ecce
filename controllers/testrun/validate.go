package testrun

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/printable"
)

// findContradictions returns the faults of a step that exclude each other.
func (s *step) findContradictions(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	exclude := func(name string, list, others []string, reason string) {
		if i := slices.IndexFunc(list, func(v string) bool { return slices.Contains(others, v) }); i >= 0 {
			errs = append(errs, field.Invalid(path.Child(name), list[i], reason))
		}
	}

	exclude(checkStop, s.Stop, slices.Concat(s.Equivocate, s.Withhold, s.Censor, s.Wipe),
		"a stopped validator cannot also be in equivocate, withhold, censor or wipe: use two steps")
	exclude(checkWithhold, s.Withhold, slices.Concat(s.Equivocate, s.Censor),
		"a validator that withholds its messages cannot also equivocate or censor: use two steps")

	if len(s.Equivocate) > 0 && len(s.listDelegations()) > 0 {
		errs = append(errs, field.Invalid(path.Child(checkEquivocate), s.Equivocate[0],
			"delegations could give an equivocating validator a third of the stake: use two steps"))
	}

	listed := map[string]bool{}
	for _, name := range slices.Concat(s.Partition...) {
		if listed[name] {
			return append(errs,
				field.Invalid(path.Child(checkPartition), name, "a validator is in one group: list it once"))
		}
		listed[name] = true
	}
	return errs
}

// CheckNetwork checks that a network has what the test needs: a faucet for the load, the validators that
// steps and expressions name, and enough honest stake. It takes the edits of earlier steps into account.
func (t *Test) CheckNetwork(network *v1alpha1.PosNetworkSpec) error {
	if t.load != nil && !ptr.Deref(network.Faucet.Enabled, false) {
		return fmt.Errorf("the faucet of network %s is disabled, and the load needs tokens: "+
			"set faucet.enabled to true, or remove the load", t.network)
	}

	nodes := topology.Validators(network)
	rolledOut := nodes // until an edit is known to be complete, the chain can have the stakes from before
	everKnown := topology.ValidatorNames(network)
	var equivocators []string
	for i := range t.steps {
		s := &t.steps[i]
		if s.Apply != nil {
			var err error
			if network, err = previewEdit(network, s.Apply.Raw); err != nil {
				return fmt.Errorf("step %q: apply: %w", s.Name, err)
			}
			nodes = topology.Validators(network)
			everKnown = append(everKnown, topology.ValidatorNames(network)...)
		}

		if err := s.validateHyphens(everKnown); err != nil {
			return fmt.Errorf("step %q: %w", s.Name, err)
		}

		names := topology.ValidatorNames(network)
		if name, isFound := s.findUnknownName(names, everKnown); isFound {
			return fmt.Errorf("step %q: network %s has no validator %s, only %s",
				s.Name, t.network, printable.Line(name, maxWordBytes), strings.Join(names, ", "))
		}
		err := cmp.Or(s.validateStaking(network, equivocators),
			s.validateEffect(nodes, names), s.validateStake(nodes), s.validateArchive(nodes))
		if err != nil {
			return fmt.Errorf("step %q: %w", s.Name, err)
		}
		if err := s.validateStake(rolledOut); err != nil {
			return fmt.Errorf("step %q: unless an earlier step with apply and until changes the stakes, %w",
				s.Name, err)
		}

		equivocators = append(equivocators, s.Equivocate...)
		if s.Apply != nil && s.until != nil {
			rolledOut = nodes
		}
	}
	return nil
}

// hyphenatedLookup matches won.small-1, which CEL reads as won.small minus 1.
var hyphenatedLookup = regexp.MustCompile(`(\w+)\.(\w+(?:-\w+)+)`)

// validateHyphens rejects a lookup that looks like that of a node, but uses the value of another one.
func (s *step) validateHyphens(names []string) error {
	for _, match := range hyphenatedLookup.FindAllStringSubmatch(s.Until+" "+s.Always, -1) {
		if slices.Contains(names, match[2]) {
			return fmt.Errorf("%s is a subtraction: write %s['%s'] for the node, or put spaces around the minus",
				match[0], match[1], match[2])
		}
	}
	return nil
}

// findUnknownName returns a name that is not that of a node. Expressions may also name removed nodes.
func (s *step) findUnknownName(current, everKnown []string) (string, bool) {
	for _, f := range s.listFaults() {
		for _, name := range f.validators {
			if !slices.Contains(current, name) {
				return name, true
			}
		}
	}

	for _, key := range s.keys() {
		if !slices.Contains(accountVariables, key.Map) && !slices.Contains(everKnown, key.Name) {
			return key.Name, true
		}
	}
	return "", false
}

// validateEffect rejects faults that cannot have an effect.
func (s *step) validateEffect(nodes []topology.Validator, names []string) error {
	disconnected, delayed := s.countLinks(names)
	switch {
	case len(s.Disconnect) > 0 && (disconnected == 0 || len(s.Disconnect) == len(names)):
		return errors.New("disconnect has no effect with all validators that run, " +
			"because these stay connected to each other: remove some")
	case len(s.Partition) > 0 && disconnected == 0:
		return errors.New("partition has no effect, because all validators that run are in one group: split it")
	case s.Delay != nil && delayed == 0:
		return errors.New("delay has no effect, because its validators exchange no messages in this step: remove it")
	}

	for _, f := range s.listFaults() {
		for _, v := range nodes {
			if f.isMisbehavior() && v.Stake == 0 && slices.Contains(f.validators, v.Name) {
				return fmt.Errorf("%s has no effect on the full node %s: list a validator with stake", f.field, v.Name)
			}
		}
	}
	return nil
}

// validateStake rejects faults that could fork the chain or lose its blocks.
func (s *step) validateStake(nodes []topology.Validator) error {
	var total, equivocating uint64
	honest := map[group]uint64{}
	faulty := slices.Concat(s.Wipe, s.Stop, s.Withhold)
	for _, v := range nodes {
		total += v.Stake
		if slices.Contains(s.Equivocate, v.Name) {
			equivocating += v.Stake
		} else if !slices.Contains(faulty, v.Name) {
			honest[s.groups[v.Name]] += v.Stake
		}
	}

	if equivocating > 0 && 3*equivocating >= total {
		return fmt.Errorf(
			"equivocate lists %d of %d stake, and a third or more can fork the chain: list fewer validators",
			equivocating, total)
	}
	for _, name := range s.Wipe {
		if stake := honest[s.groups[name]]; !topology.IsQuorum(stake, total) {
			return fmt.Errorf("the others cannot restore %s after wipe: it reaches %d of %d stake without faults, "+
				"and %d is needed", name, stake, total, quorumOf(int64(total)))
		}
	}
	return nil
}

// validateArchive rejects wiping all nodes that have the oldest blocks.
func (s *step) validateArchive(nodes []topology.Validator) error {
	var wiped []string
	for _, v := range nodes {
		switch {
		case v.KeepBlocks > 0:
		case slices.Contains(s.Wipe, v.Name):
			wiped = append(wiped, v.Name)
		default:
			return nil
		}
	}

	if len(wiped) > 0 {
		return fmt.Errorf("the others cannot restore %s after wipe, because they prune old blocks: add another archive",
			listNames(wiped))
	}
	return nil
}

// findMistake returns why the test must not begin on the observed network.
func (u *update) findMistake() error {
	if u.Network == nil {
		return nil
	}
	if err := u.test.CheckNetwork(&u.Network.Spec); err != nil {
		return err
	}

	isProtected := !u.Disposable && !u.Network.Spec.Disruption.AllowDestructiveTests
	mayBeUpgraded := u.test.findNetworkIssue(u.Network) != ""
	for _, s := range u.test.steps {
		if isProtected && len(s.Equivocate)+len(s.Wipe) > 0 {
			return fmt.Errorf("step %q: equivocate and wipe do lasting harm: to allow them, "+
				"set spec.disruption.allowDestructiveTests of network %s to true", s.Name, u.test.network)
		}
		if isProtected && burnsDowntime(&u.Network.Spec) && len(s.listFaults()) > 0 {
			return fmt.Errorf("step %q: faults can burn tokens, because downtime is slashed: to allow them, "+
				"set spec.disruption.allowDestructiveTests of network %s to true", s.Name, u.test.network)
		}

		mayBeUpgraded = mayBeUpgraded || s.Apply != nil
		for _, name := range slices.Concat(s.Equivocate, s.Withhold, s.Censor) {
			if !mayBeUpgraded && isOldNode(u.Nodes[name]) {
				return fmt.Errorf("step %q: %s%s", s.Name, name, cannotMisbehave)
			}
		}
	}
	return nil
}
