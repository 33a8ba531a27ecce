package test

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/simnet"
)

// parseArgs is posnet test up to its first run.
func parseArgs(t *testing.T, errs io.Writer, args ...string) (suite, laptopDriver) {
	t.Helper()

	var f laptopFlags
	cmd := &cobra.Command{}
	cmd.SetErr(errs)
	f.addFlags(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	f.Command.Args = cmd.Flags().Args()

	s, d, err := f.parse(cmd)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return s, d
}

// loadOneCase returns the only test of a command line.
func loadOneCase(t *testing.T, args ...string) testCase {
	t.Helper()

	s, d := parseArgs(t, io.Discard, args...)
	cases, err := loadCases(s.source, s.settings, d)
	if err != nil || len(cases) != 1 {
		t.Fatalf("%q: got %d tests, and the error %v", args, len(cases), err)
	}
	return cases[0]
}

func TestNetworksOfEachOriginGetTheFlags(t *testing.T) {
	const test = "{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: a}, spec: {network: %s}}"
	t.Chdir(t.TempDir())

	for name, text := range map[string]string{
		"net.yaml": fmt.Sprintf(test, "net"),
		"dev.yaml": fmt.Sprintf(test, "dev"),
		"posnet.yaml": "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, " +
			"spec: {validators: [{name: ann, stake: 1}, {name: bob, stake: 1}], faucet: {enabled: true}}}",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for origin, files := range map[string]string{
		"the files":              "-f net.yaml -f posnet.yaml",
		"the adjacent file":      "-f net.yaml",
		"the network dev":        "-f dev.yaml",
		"a file without a test":  "-f posnet.yaml",
		"the built-in test only": "",
	} {
		flags := []string{"--spec", "logLevel: debug", "--rate", "7", "--node", "bob=" + os.Args[0], "--", os.Args[0]}
		c := loadOneCase(t, append(strings.Fields(files), flags...)...)

		if c.network.Spec.LogLevel != "debug" || c.test.Spec.Load.Rate != 7 || c.programs["bob"] == "" || !c.command.IsGiven() {
			t.Errorf("%s: got %+v", origin, c)
		}
	}
}

func TestRandomTestFollowsFromTheSeed(t *testing.T) {
	const seed = 7

	for _, simulate := range []string{"--simulate=false", "--simulate"} {
		args := []string{"-f", "../../../config/samples/quickstart.yaml", "--random", "--seed", strconv.Itoa(seed), simulate}
		c := loadOneCase(t, args...)
		_, d := parseArgs(t, io.Discard, args...)

		r := d.newRun(c, 0, nil)
		expectEqual(t, "the test of "+r.Replay, r.Test.Spec, simnet.RandomTest(c.network, seed).Spec)
		expectEqual(t, "the seed of "+r.Replay, r.Seed, strconv.Itoa(seed))
	}
}
