package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// The conformance test is a sample, so that a cluster can run it too. It has a network of its own, because its steps
// depend on the stakes and on the pace of the blocks.
const (
	conformanceFile   = "tests/conformance.yaml"
	conformanceName   = "the conformance test"
	conformanceTarget = "dave"
)

// The periods of staking in the conformance test, which let a payout take seconds.
const conformanceEpochBlocks, conformanceUnbondingBlocks = 5, 20

// conformanceSource has a test for each program, in which all other validators run the stock node.
type conformanceSource struct {
	files    []string // with the network that selects the features
	programs map[string]string
	errs     io.Writer
}

// cases edits no network, because --conformance admits no setting.
func (s conformanceSource) cases(networkEditor) ([]testCase, error) {
	features, err := s.loadFeatures()
	if err != nil {
		return nil, err
	}

	var cases []testCase
	for _, name := range slices.Sorted(maps.Keys(s.programs)) {
		c, err := readConformanceTest(name)
		if err != nil {
			return nil, usage.Errorf("--node %q is not the name of a validator: %w", name, err)
		}

		c.programs = map[string]string{name: s.programs[name]}
		if len(s.programs) > 1 {
			c.test.Name += "-" + name
		}
		if features != nil {
			c.adoptFeatures(features, name)
		}
		cases = append(cases, c)
	}
	return cases, nil
}

// loadFeatures returns the spec of the user's network; nil: there are no files.
func (s conformanceSource) loadFeatures() (*v1alpha1.PosNetworkSpec, error) {
	if len(s.files) == 0 {
		return nil, nil
	}

	objects, err := LoadFiles(s.files)
	if err != nil {
		return nil, err
	}
	if len(objects.Networks) != 1 {
		return nil, usage.Errorf("--conformance takes at most one network, and the files have %d", len(objects.Networks))
	}

	n := objects.Networks[0]
	Warn(s.errs, objects.Unused(n)...)
	fmt.Fprintf(s.errs, "The conformance test has its own validators. "+
		"From network %s, it takes the protocol version, staking, data and open accounts.\n", n.Name)

	return &n.Spec, nil
}

// readConformanceTest returns the sample, aimed at a node.
func readConformanceTest(target string) (testCase, error) {
	text, err := samples.Files.ReadFile(conformanceFile)
	if err != nil {
		return testCase{}, err
	}

	networkText, testText, _ := bytes.Cut(text, []byte("\n---"))
	sample, sampleErr := manifest.Read(conformanceName, bytes.NewReader(networkText))
	network, networkErr := yaml.YAMLToJSON(networkText) // in YAML, a name such as "no" would need quotes
	test, testErr := yaml.YAMLToJSON(testText)
	if err := cmp.Or(types.CheckName(target), sampleErr, networkErr, testErr); err != nil {
		return testCase{}, err
	}

	rename := strings.NewReplacer(conformanceTarget, target)
	if slices.Contains(topology.ValidatorNames(&sample.Spec), target) {
		rename = strings.NewReplacer(conformanceTarget, target, target, conformanceTarget)
	}

	c := testCase{networkFile: conformanceName}
	if c.network, err = manifest.Read(conformanceName, strings.NewReader(rename.Replace(string(network)))); err != nil {
		return testCase{}, err
	}
	err = json.Unmarshal([]byte(rename.Replace(string(test))), &c.test)

	return c, err
}

// adoptFeatures makes the nodes run the code that they run in the user's network.
func (c *testCase) adoptFeatures(user *v1alpha1.PosNetworkSpec, target string) {
	spec := &c.network.Spec
	spec.ProtocolVersion = user.ProtocolVersion
	spec.Ledger.MaxDataBytes = user.Ledger.MaxDataBytes
	spec.Ledger.OpenAccounts = user.Ledger.OpenAccounts
	if user.Staking == nil {
		return
	}

	spec.Staking = user.Staking.DeepCopy()
	spec.Staking.EpochBlocks = conformanceEpochBlocks
	spec.Staking.UnbondingBlocks = conformanceUnbondingBlocks
	spec.Staking.Downtime.MinSignedPercent = new(int32(0)) // a jail would change the quorums of the steps

	limit := metav1.Duration{Duration: 30 * time.Second}
	delegation := []v1alpha1.TestDelegation{{Account: "dev0", Validator: target, Amount: spec.Ledger.DevAccounts.Balance}}
	c.test.Spec.Steps = slices.Insert(c.test.Spec.Steps, 1,
		v1alpha1.TestStep{Name: target + " takes a delegation", Delegate: delegation, Until: "delegated.dev0 > 0", For: limit},
		v1alpha1.TestStep{
			Name: target + " pays it back", Undelegate: []v1alpha1.TestDelegation{{Account: "dev0", Validator: target}},
			Until: "balance.dev0 > 0", For: limit,
		},
	)
}
