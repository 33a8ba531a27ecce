package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/manifests/document"
)

// The test for a command without a file is a sample, so that users can edit it, and run it in a cluster.
const (
	builtInFile   = "tests/application.yaml"
	builtInSource = "the built-in test"
)

// builtInTimeout is the default of --command-timeout in the built-in test. Its faults repeat, and halt the chain for
// more than half of the time. So a command that usually takes three minutes can take a quarter of an hour.
const builtInTimeout = 30 * time.Minute

// applyDefaults selects the tests if no file is named: those in the default manifest, or else the built-in one.
func (f *testFlags) applyDefaults(cmd *cobra.Command) {
	if len(f.Files) > 0 {
		return
	}
	if _, err := os.Lstat(localnet.DefaultManifest); err == nil {
		f.Files = []string{localnet.DefaultManifest}
		return
	}

	f.isBuiltIn = len(f.Command) > 0 && !f.conformance && !f.random
	if f.isBuiltIn && !cmd.Flags().Changed("repeat") {
		f.Repeat = true
	}
}

// builtInCases returns the built-in test.
func (f *testFlags) builtInCases() ([]testCase, error) {
	c, err := readBuiltInTest()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", builtInSource, err)
	}

	c.programs = f.programs
	return []testCase{c}, f.checkProgramNames(&c)
}

// readBuiltInTest sets no defaults in the test. The sample needs none, because each of its steps has a duration.
func readBuiltInTest() (testCase, error) {
	text, err := samples.Files.ReadFile(builtInFile)
	if err != nil {
		return testCase{}, err
	}

	networkText, testText, _ := bytes.Cut(text, []byte("\n---"))
	network, networkErr := manifest.Read(builtInSource, bytes.NewReader(networkText))
	tests, testErr := document.Parse(testText)
	if err := cmp.Or(networkErr, testErr); err != nil {
		return testCase{}, err
	}

	c := testCase{network: network, source: builtInSource}
	test, err := json.Marshal(tests[0].Fields)
	if err == nil {
		err = json.Unmarshal(test, &c.test)
	}
	return c, err
}
