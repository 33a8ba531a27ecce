package cli

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

// startStaking starts the validator alice, whose epochs have the given number of blocks.
func startStaking(t *testing.T, rule string, epochBlocks int64) *inprocess.Network {
	t.Helper()

	design, err := topologytest.Sample("staking")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Spec.Builder.When = rule
	design.Spec.Consensus.MinBlockInterval.Duration = time.Millisecond
	design.Spec.Staking.EpochBlocks = epochBlocks
	design.Spec.Ledger.BlockReward = new(int64(0))

	return inprocess.Start(t, design, 0)
}

// mustRun runs a command line against the first node of a network.
func mustRun(t *testing.T, n *inprocess.Network, line string) string {
	t.Helper()

	out, err := posnet(t.Context(), append(strings.Fields(line), "--url", n.Nodes[0].Addresses().API)...)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return out
}

// accountCommands returns a command line with the word ACCOUNT for each command that takes an account.
func accountCommands(cmd *cobra.Command) (lines []string) {
	_, path, _ := strings.Cut(cmd.CommandPath(), " ")
	_, arguments, _ := strings.Cut(cmd.Use, " ")

	switch {
	case strings.Contains(arguments, "ACCOUNT"):
		lines = append(lines, path+" "+strings.NewReplacer("NAME", "dev0", "AMOUNT", "1").Replace(arguments))
	case cmd.Flags().Lookup("account") != nil:
		lines = append(lines, path+" --account ACCOUNT")
	}

	for _, child := range cmd.Commands() {
		lines = append(lines, accountCommands(child)...)
	}
	return lines
}

func TestNamesWorkWhereverAnAccountDoes(t *testing.T) {
	useOwnKeyStore(t)

	n := startStaking(t, "pool.size >= 1", 200)
	mustRun(t, n, "delegate --from dev1 --to alice 5")

	lines := accountCommands(newRoot("(devel)"))
	if len(lines) < 6 {
		t.Fatalf("only these commands take an account: %q", lines)
	}

	// These fields change with each block.
	variable := regexp.MustCompile(`"(id|height|head)": .*`)
	run := func(line, account string) string {
		return variable.ReplaceAllString(mustRun(t, n, strings.Replace(line, "ACCOUNT", account, 1)+" -o json"), "")
	}

	for _, line := range lines {
		for name, account := range map[string]types.Account{
			"Alice":      types.KeyedAccount(n.Design.Keys["alice"].Sign.Public()),
			"dev1":       types.KeyedAccount(topology.DevKey(1).Public()),
			"label:Shop": client.AccountOf("Shop"),
		} {
			if got, want := run(line, name), run(line, account.String()); got != want {
				t.Errorf("%s with %s:\n%s\nwant:\n%s", line, name, got, want)
			}
		}

		args := strings.Fields(strings.Replace(line, "ACCOUNT", "zoe", 1))
		_, err := posnet(t.Context(), append(args, "--url", n.Nodes[0].Addresses().API)...)
		if err == nil || !strings.Contains(err.Error(), `"zoe" is not an account`) || usage.ExitCode(err) != 2 {
			t.Errorf("%s with an unknown name: %v", line, err)
		}
	}
}

// warnings returns the standard error of a command line that must succeed.
func warnings(t *testing.T, n *inprocess.Network, line string) string {
	t.Helper()

	var stderr strings.Builder
	root := newRoot("(devel)")
	root.SetArgs(append(strings.Fields(line), "--url", n.Nodes[0].Addresses().API))
	root.SetOut(io.Discard)
	root.SetErr(&stderr)

	must(t, execute(t.Context(), root))
	return stderr.String()
}

func TestKeyThatHidesAValidatorIsReported(t *testing.T) {
	useOwnKeyStore(t)
	for _, name := range []string{"alice", "zoe"} {
		_, err := posnet(t.Context(), "key", "new", name)
		must(t, err)
	}

	n := startStaking(t, "pool.size >= 1", 200)
	validator := n.Design.Keys["alice"].Sign.Public().String()

	for _, line := range accountCommands(newRoot("(devel)")) {
		for name, isHiding := range map[string]bool{"alice": true, "zoe": false} {
			if got := warnings(t, n, strings.Replace(line, "ACCOUNT", name, 1)); strings.Contains(got, validator) != isHiding {
				t.Errorf("%s with %s prints %q", line, name, got)
			}
		}
	}
}
