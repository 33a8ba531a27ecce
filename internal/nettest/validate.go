package nettest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// findContradictions returns the faults of a step that exclude each other.
func (s *step) findContradictions(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for _, c := range testfault.FindContradictions(s.faults) {
		errs = append(errs, field.Invalid(path.Child(c.Field), c.Validator, c.Exclusion))
	}

	if len(s.Equivocate) > 0 && len(s.listDelegations()) > 0 {
		errs = append(errs, field.Invalid(path.Child(testfault.Equivocate), s.Equivocate[0],
			"delegations could give an equivocating validator a third of the stake: use two steps"))
	}

	listed := map[string]bool{}
	for _, name := range slices.Concat(s.Partition...) {
		if listed[name] {
			return append(errs,
				field.Invalid(path.Child(testfault.Partition), name, "a validator is in one group: list it once"))
		}
		listed[name] = true
	}
	return errs
}

// CheckNetwork checks that a network has what the test needs: a faucet and room for the data of the load, the
// validators that steps and expressions name, and enough honest stake. It takes the edits of earlier steps into account.
func (t *Test) CheckNetwork(network *v1alpha1.PosNetworkSpec) (err error) {
	if t.load != nil && !ptr.Deref(network.Faucet.Enabled, false) {
		return fmt.Errorf("the faucet of network %s is disabled, and the load needs tokens: "+
			"set faucet.enabled to true, or remove the load", t.network)
	}
	if limit := ptr.Deref(network.Ledger.MaxDataBytes, 0); t.load != nil && t.load.DataBytes > limit {
		return fmt.Errorf("load.dataBytes is %d, but ledger.maxDataBytes of network %s is %d: "+
			"send less, or raise that limit in a new chain", t.load.DataBytes, t.network, limit)
	}

	if hasEdits := slices.ContainsFunc(t.steps, func(s step) bool { return s.Apply != nil }); hasEdits {
		if network, err = withDefaults(network); err != nil {
			return err
		}
	}

	nodes := topology.Validators(network)
	rolledOut := nodes // until an edit is known to be complete, the chain can have the stakes from before
	everKnown := slices.Clone(nodes)
	var equivocators []string
	for i := range t.steps {
		s := &t.steps[i]
		if s.Apply != nil {
			if network, err = previewEdit(network, s.Apply.Raw); err != nil {
				return fmt.Errorf("step %q: apply: %w", s.Name, err)
			}
			nodes = topology.Validators(network)
			everKnown = append(everKnown, nodes...)
		}

		names := topology.ValidatorNames(network)
		err := cmp.Or(t.validateNames(s, names, everKnown), s.validateStaking(network, equivocators),
			testfault.CheckEffect(s.faults, nodes, names), testfault.CheckStake(s.faults, nodes),
			testfault.CheckArchive(s.faults, nodes))
		if err != nil {
			return fmt.Errorf("step %q: %w", s.Name, err)
		}
		if err := testfault.CheckStake(s.faults, rolledOut); err != nil {
			return fmt.Errorf("step %q: unless an earlier step with apply and until changes the stakes, %w",
				s.Name, err)
		}

		equivocators = append(equivocators, s.Equivocate...)
		if s.Apply != nil && s.until != nil {
			rolledOut = nodes
		}
	}

	validate := func(e *expression.Expression) error {
		whole := &step{always: e}
		return cmp.Or(t.validateNames(whole, topology.ValidatorNames(network), everKnown), whole.validateStaking(network, nil))
	}
	if err := validate(t.always); err != nil {
		return fmt.Errorf("spec.always: %w", err)
	}
	for _, m := range t.measures {
		if err := validate(m.expression); err != nil {
			return fmt.Errorf("spec.measures[%s]: %w", m.name, err)
		}
	}
	return nil
}

// validateNames checks the nodes that a step names. everNodes are all that the network has had so far.
func (t *Test) validateNames(s *step, current []string, everNodes []topology.Validator) error {
	var everKnown []string
	for _, n := range everNodes {
		everKnown = append(everKnown, n.Name)
	}

	if err := cmp.Or(validateHyphens(s.expressions(), everKnown), validateEntries(s.expressions(), everNodes)); err != nil {
		return err
	}
	if name, isFound := s.findUnknownName(current, everKnown); isFound {
		return fmt.Errorf("network %s has no validator %s, only %s",
			t.network, printable.Line(name, maxWordBytes), strings.Join(current, ", "))
	}
	if s.Probe != "" && len(current) == 1 {
		return fmt.Errorf("a probe needs a peer of %s: add a node to network %s", s.Probe, t.network)
	}
	return nil
}

// hyphenatedLookup matches won.small-1, which CEL reads as won.small minus 1.
var hyphenatedLookup = regexp.MustCompile(`(\w+)\.(\w+(?:-\w+)+)`)

// validateHyphens rejects a lookup that looks like that of a node, but uses the value of another one.
func validateHyphens(list []*expression.Expression, names []string) error {
	for _, match := range hyphenatedLookup.FindAllStringSubmatch(fmt.Sprint(list), -1) {
		if slices.Contains(names, match[2]) {
			return fmt.Errorf("%s is a subtraction: write %s['%s'] for the node, or put spaces around the minus",
				match[0], match[1], match[2])
		}
	}
	return nil
}

// findUnknownName returns a name that is not that of a node. Expressions may also name removed nodes.
func (s *step) findUnknownName(current, everKnown []string) (string, bool) {
	if s.Probe != "" && !slices.Contains(current, s.Probe) {
		return s.Probe, true
	}

	for _, f := range s.faults {
		for _, name := range f.Validators {
			if !slices.Contains(current, name) {
				return name, true
			}
		}
	}

	for _, key := range keysOf(s.expressions()) {
		if !slices.Contains(accountVariables, key.Map) && !slices.Contains(everKnown, key.Name) {
			return key.Name, true
		}
	}
	return "", false
}
