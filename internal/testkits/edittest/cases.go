package edittest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

// Chain is the state of a network when it is edited.
type Chain struct {
	Name     string
	Rule     string
	Interval string
	Stopped  []string // by the user, before each edit
}

var chains = []Chain{
	{Name: "busy", Rule: "true", Interval: "500ms"},
	{Name: "slow", Rule: "true", Interval: "1m"},
	{Name: "idle", Rule: "pool.size >= 3", Interval: "500ms"},
	{Name: "manual", Rule: "manual", Interval: "500ms"},
	{Name: "degraded", Rule: "true", Interval: "500ms", Stopped: []string{"dave"}},
	{Name: "halted", Rule: "true", Interval: "500ms", Stopped: []string{"bob", "carol"}},
}

// Case is an edit of a chain.
type Case struct {
	Edit
	Chain      Chain
	HasStaking bool
}

// Cases returns all valid combinations.
func Cases() (cases []Case) {
	for _, e := range All() {
		for _, chain := range chains {
			cases = append(cases, Case{Edit: e, Chain: chain, HasStaking: true})
			if e.Field != "validators.commissionPercent" {
				cases = append(cases, Case{Edit: e, Chain: chain})
			}
		}
	}

	return cases
}

// Sample returns the cases with these names.
func Sample(t testing.TB, names ...string) []Case {
	t.Helper()

	sample := slices.DeleteFunc(Cases(), func(c Case) bool { return !slices.Contains(names, c.String()) })
	if len(sample) != len(names) {
		t.Fatalf("of the cases %q, only %q exist", names, sample)
	}

	return sample
}

// String returns a name for a subtest, such as "logLevel=debug/idle/staking".
func (c Case) String() string {
	if c.HasStaking {
		return fmt.Sprintf("%v/%s/staking", c.Edit, c.Chain.Name)
	}

	return fmt.Sprintf("%v/%s/plain", c.Edit, c.Chain.Name)
}

const manifestFormat = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: alpha}
spec:
  validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}]
  builder: {when: %q}
  consensus: {minBlockInterval: %s}
`

// Manifests returns the network before and after the edit, with defaults.
func (c Case) Manifests(t testing.TB) (before, after *v1alpha1.PosNetwork) {
	t.Helper()

	before, err := manifest.Read(c.String(), strings.NewReader(fmt.Sprintf(manifestFormat, c.Chain.Rule, c.Chain.Interval)))
	if err != nil {
		t.Fatal(err)
	}
	if c.HasStaking {
		before = merge(t, before, "staking: {}")
	}
	if slices.Contains(regionEdits, c.Edit) {
		before = merge(t, before, placement)
	}
	if c.From != Initial {
		before = merge(t, before, c.settings(c.From))
	}

	return before, merge(t, before, c.Settings())
}

// Settings returns the argument with which posnet set makes the edit.
func (e Edit) Settings() string { return e.settings(e.To) }

func merge(t testing.TB, n *v1alpha1.PosNetwork, settings string) *v1alpha1.PosNetwork {
	t.Helper()

	edit, _, err := manifest.ParseEdit(settings)
	if err == nil {
		n, err = manifest.Merge(n, edit)
	}
	if err != nil {
		t.Fatalf("%s: %v", settings, err)
	}

	return n
}

var quotedCommand = regexp.MustCompile(`"(?:kubectl )?posnet ([^"]+)"`)

// AdvisedCommands returns the arguments of each command that a message tells the user to run.
func AdvisedCommands(message string) (commands [][]string) {
	for _, match := range quotedCommand.FindAllStringSubmatch(message, -1) {
		commands = append(commands, strings.Fields(match[1]))
	}

	return commands
}
