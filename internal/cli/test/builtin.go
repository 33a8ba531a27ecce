package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/blockbuilder"
)

// The test for a command without a PosTest is a sample, so that users can edit it, and run it in a cluster.
const (
	builtInFile = "tests/application.yaml"
	builtInName = "the built-in test"
)

// builtInSource has the test for a command without any file.
type builtInSource struct {
	command  testcommand.Options
	programs map[string]string
	errs     io.Writer
}

func (s builtInSource) cases(edit networkEditor) ([]testCase, error) {
	c, err := readBuiltInTest()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", builtInName, err)
	}
	c.command = s.command
	c.programs = s.programs

	if err := edit(c.network); err != nil {
		return nil, err
	}
	err = c.useBuiltInTest(s.errs) // the steps must fit the edited network, as they do for that of a file

	return []testCase{c}, err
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

// useBuiltInTest sets the test of a case, and says if that changes its network.
func (c *testCase) useBuiltInTest(errs io.Writer) error {
	sample, err := readBuiltInTest()
	if err != nil {
		return fmt.Errorf("%s: %w", builtInName, err)
	}

	adapted := adaptBuiltInTest(sample.test, c.network)
	if adapted.network != c.network {
		Warn(errs, fmt.Sprintf("a halt must stop %s, so the first node of this test is %s",
			c.network.Spec.Validators[0].Name, adapted.network.Spec.Validators[0].Name))
	}
	c.test = adapted.test
	c.network = adapted.network
	c.command = c.command.ForBuiltInTest()

	return nil
}

// readBuiltInTest sets no defaults in the test. The sample needs none, because each of its steps has a duration.
func readBuiltInTest() (testCase, error) {
	text, err := samples.Files.ReadFile(builtInFile)
	if err != nil {
		return testCase{}, err
	}

	networkText, testText, _ := bytes.Cut(text, []byte("\n---"))
	n, networkErr := manifest.Read(builtInName, bytes.NewReader(networkText))
	tests, testErr := document.Parse(testText)
	if err := cmp.Or(networkErr, testErr); err != nil {
		return testCase{}, err
	}

	c := testCase{network: n, networkFile: builtInName}
	test, err := json.Marshal(tests[0].Fields)
	if err == nil {
		err = json.Unmarshal(test, &c.test)
	}
	return c, err
}
