package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/blockbuilder"
)

// The test for a command without a PosTest is a sample, so that users can edit it, and run it in a cluster.
const (
	builtInFile   = "tests/application.yaml"
	builtInSource = "the built-in test"
)

// builtInTimeout is the default of --command-timeout in the built-in test. Its faults repeat, and halt the chain for
// more than half of the time. So a command that usually takes three minutes can take a quarter of an hour.
const builtInTimeout = 30 * time.Minute

// applyDefaults selects the tests if no file is named: those in the default manifest, or else the built-in one.
func (f *testFlags) applyDefaults(cmd *cobra.Command) error {
	f.hasRepeatFlag = cmd.Flags().Changed("repeat")
	f.hasRateFlag = cmd.Flags().Changed("rate")
	f.hasSeedsFlag = cmd.Flags().Changed("seeds")
	f.hasRunsFlag = cmd.Flags().Changed("runs")
	f.hasLatencyFlag = cmd.Flags().Changed("latency")

	if len(f.Files) > 0 {
		return nil
	}

	switch path, isFound, err := local.ImpliedManifest(cmd); {
	case err != nil:
		return err
	case isFound:
		f.Files = []string{path}
	default:
		Warn(f.errs, local.UnusedManifests()...)
		f.selectBuiltIn()
	}
	return nil
}

// selectBuiltIn is called if the user has given no test. A command then gets the built-in faults.
func (f *testFlags) selectBuiltIn() {
	f.isBuiltIn = len(f.Command) > 0 && !f.conformance && !f.random
	if f.isBuiltIn && !f.hasRepeatFlag {
		f.Repeat = true
	}
}

// adaptBuiltInTest returns the built-in test for a network of the user.
func adaptBuiltInTest(sample *v1alpha1.PosTest, n *v1alpha1.PosNetwork) testCase {
	c := testCase{test: sample.DeepCopy(), network: withSpareFirstNode(n)}
	c.test.Name = n.Name
	c.test.Namespace = n.Namespace
	c.test.Spec.Network = n.Name
	c.test.Spec.Steps = adaptSteps(c.test.Spec.Steps, &c.network.Spec)

	isMinedByCommand := blockbuilder.IsManual(n.Spec.Builder.When)
	if !isMinedByCommand && !commitsSinglePayment(&n.Spec) {
		c.test.Spec.Load = nettest.Default(n).Spec.Load
	}

	return c
}

// useBuiltInTest replaces the test of a case, and says if that changes its network.
func (c *testCase) useBuiltInTest(errs io.Writer) error {
	sample, err := readBuiltInTest()
	if err != nil {
		return fmt.Errorf("%s: %w", builtInSource, err)
	}

	adapted := adaptBuiltInTest(sample.test, c.network)
	if adapted.network != c.network {
		Warn(errs, fmt.Sprintf("a halt must stop %s, so the first node of this test is %s",
			c.network.Spec.Validators[0].Name, adapted.network.Spec.Validators[0].Name))
	}
	c.test = adapted.test
	c.network = adapted.network

	return nil
}

// builtInCases returns the built-in test.
func (f *testFlags) builtInCases() ([]testCase, error) {
	c, err := readBuiltInTest()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", builtInSource, err)
	}

	if len(f.specs) > 0 { // the steps must fit the edited network, as they do for that of a file
		if err := cmp.Or(f.applySpecs(c.network), c.findSnapshot(nil)); err != nil {
			return nil, err
		}
		if err := c.useBuiltInTest(f.errs); err != nil {
			return nil, err
		}
	}

	if err := f.editTest(c.test); err != nil {
		return nil, err
	}
	if err := plan.CheckTest(c.test, c.network); err != nil {
		return nil, fmt.Errorf("%s: %w", builtInSource, err)
	}

	c.programs = f.programs
	return []testCase{c}, f.checkPrograms(&c)
}

// readBuiltInTest sets no defaults in the test. The sample needs none, because each of its steps has a duration.
func readBuiltInTest() (testCase, error) {
	text, err := samples.Files.ReadFile(builtInFile)
	if err != nil {
		return testCase{}, err
	}

	networkText, testText, _ := bytes.Cut(text, []byte("\n---"))
	n, networkErr := manifest.Read(builtInSource, bytes.NewReader(networkText))
	tests, testErr := document.Parse(testText)
	if err := cmp.Or(networkErr, testErr); err != nil {
		return testCase{}, err
	}

	c := testCase{network: n, source: builtInSource}
	test, err := json.Marshal(tests[0].Fields)
	if err == nil {
		err = json.Unmarshal(test, &c.test)
	}
	return c, err
}

// The network that posnet up runs without a manifest.
const (
	devNetwork = "dev"
	devSource  = "the built-in network"
)

func (f *testFlags) onDevNetwork(t *v1alpha1.PosTest, given *manifest.Objects) (testCase, error) {
	text, err := samples.Files.ReadFile(devNetwork + ".yaml")
	if err != nil {
		return testCase{}, err
	}

	n, networkErr := manifest.Read(devSource, bytes.NewReader(text))
	objects, parseErr := document.Parse(text)
	if err := cmp.Or(networkErr, parseErr); err != nil {
		return testCase{}, err
	}

	c := testCase{test: t, network: n, source: devSource, objects: []map[string]any{objects[0].Fields}}
	err = cmp.Or(f.applySpecs(n), c.findSnapshot(given.Snapshots))

	return c, err
}
