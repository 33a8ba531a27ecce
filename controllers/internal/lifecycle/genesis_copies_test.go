package lifecycle

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
)

// withoutLabels takes objects such as "Secret alpha-authority".
func withoutLabels(objects ...string) MissingLabels {
	return func(kind, name string) string {
		if slices.Contains(objects, kind+" "+name) {
			return name + " lacks labels"
		}
		return ""
	}
}

// wantIssues matches the lines "REASON: MESSAGE" with patterns.
func wantIssues(t *testing.T, issues []conditions.Issue, patterns ...string) {
	t.Helper()

	matches := func(issue conditions.Issue, pattern string) bool {
		return regexp.MustCompile(pattern).MatchString(issue.Reason + ": " + issue.Message)
	}
	if !slices.EqualFunc(issues, patterns, matches) {
		t.Errorf("the issues are %#v, want %q", issues, patterns)
	}
}

// newCopies returns the copies of a network without blocks, and the genesis that its nodes run. Each copy is "own",
// "other", "newer", "empty" or "missing".
func newCopies(secret, configMap string) (GenesisCopies, *genesis.Genesis) {
	contents := map[string]*genesis.Genesis{}
	for _, name := range []string{"own", "other", "newer"} {
		contents[name] = testchain.Genesis(map[string]uint64{name: 1})
	}
	contents["newer"].ProtocolVersion = 99

	f := newFixture()
	for _, set := range f.StatefulSets {
		set.Annotations = map[string]string{v1alpha1.AnnotationNetworkID: contents["own"].Network().String()}
	}

	c := GenesisCopies{Cluster: f.Cluster, MissingLabels: withoutLabels()}
	if secret != "missing" {
		c.Secret = f.object("alpha-authority").(*corev1.Secret)
	}
	if g, ok := contents[secret]; ok {
		written := resources.AuthoritySecret(f.Network, testchain.Key("authority"), g)
		c.Secret.Annotations = written.Annotations
		c.Secret.Data = written.Data
	}

	if configMap != "missing" {
		c.ConfigMap = f.object("alpha-genesis").(*corev1.ConfigMap)
	}
	if g, ok := contents[configMap]; ok {
		c.ConfigMap.Data = map[string]string{resources.GenesisFile: string(g.Encode())}
	}
	return c, contents["own"]
}

func TestGenesisCopies(t *testing.T) {
	for _, tt := range []struct {
		secret, configMap        string
		hasGenesis, hasAuthority bool
		issues                   []string
	}{
		{"own", "own", true, true, nil},
		{"own", "missing", true, true, nil},
		{"own", "empty", false, true, []string{"GenesisInvalid: .*has no genesis.json: delete it"}},
		{"own", "other", false, true, []string{"GenesisInvalid: .*another genesis.*delete it"}},
		{"missing", "own", true, false, []string{"Authority.*Lost: Secret alpha-authority is missing"}},
		{"missing", "other", false, false, []string{"Authority.*Lost", "GenesisInvalid: .*another genesis.*from a backup"}},
		{"empty", "own", true, false, []string{"Authority.*Lost: .*from a backup"}},
		{"empty", "missing", false, false, []string{"GenesisLost: .*from a backup.*ConfigMap alpha-genesis is missing"}},
		{"empty", "empty", false, false, []string{"Authority.*Lost", "GenesisInvalid: .*from a backup"}},
		{"other", "missing", false, false, []string{"GenesisLost: .*which the nodes do not run"}},
		{"other", "own", true, false, []string{"Authority.*Lost: .*which the nodes do not run"}},
		{"other", "other", false, false, []string{"Authority.*Lost", "GenesisInvalid"}},
	} {
		t.Run(tt.secret+" Secret, "+tt.configMap+" ConfigMap", func(t *testing.T) {
			copies, own := newCopies(tt.secret, tt.configMap)
			got, err := copies.Check()
			if err != nil || got.NeedsGenesis {
				t.Fatalf("the error is %v, and NeedsGenesis %t", err, got.NeedsGenesis)
			}

			wantIssues(t, got.Issues, tt.issues...)
			if (got.Genesis != nil) != tt.hasGenesis || (tt.hasGenesis && got.Genesis.Network() != own.Network()) {
				t.Errorf("the genesis is %+v", got.Genesis)
			}
			if (got.Authority.Public() == own.Authority) != tt.hasAuthority {
				t.Errorf("the authority is %s", got.Authority.Public())
			}
		})
	}
}

// Without a genesis, the operator cannot write the ConfigMap that a new pod needs.
func TestNoPodRestartsWithoutGenesis(t *testing.T) {
	states := []string{"own", "other", "empty", "missing"}
	for _, secret := range states {
		for _, configMap := range states {
			copies, _ := newCopies(secret, configMap)
			got, err := copies.Check()

			reason := KeyInventory{Issues: got.Issues}.CannotRestart("alice")
			if err != nil || (got.Genesis == nil) != (reason != "") {
				t.Errorf("%s Secret, %s ConfigMap: the reason is %q, and the error %v", secret, configMap, reason, err)
			}
			if strings.Contains(reason, "the operator restores it") && secret != "own" {
				t.Errorf("%s Secret, %s ConfigMap: %q promises too much", secret, configMap, reason)
			}
		}
	}
}

func TestGenesisCopiesShowBlocks(t *testing.T) {
	for _, tt := range []struct {
		secret string
		height int64
		want   bool
	}{{"own", 0, false}, {"own", 1, true}, {"empty", 1, true}, {"missing", 0, true}} {
		copies, _ := newCopies(tt.secret, "own")
		copies.Cluster.Network.Status.Height = tt.height

		if got, err := copies.Check(); err != nil || got.HasBlocks != tt.want {
			t.Errorf("%+v: got %t and %v", tt, got.HasBlocks, err)
		}
	}
}

func TestGenesisOfNewerProtocol(t *testing.T) {
	for secret, configMap := range map[string]string{"newer": "own", "own": "newer"} {
		copies, _ := newCopies(secret, configMap)
		_, err := copies.Check()

		issue, _ := errors.AsType[conditions.Issue](err)
		if issue.Reason != conditions.ReasonUnsupportedProtocol || !strings.Contains(issue.Message, "version 99") {
			t.Errorf("%s Secret, %s ConfigMap: got %v", secret, configMap, err)
		}
	}
}

func TestBothGenesisCopiesAreMissing(t *testing.T) {
	const secret, configMap = "Secret alpha-authority", "ConfigMap alpha-genesis"

	for name, tt := range map[string]struct {
		hasRun, hasUnlabeledGenesis bool
		unlabeled                   string
		issues                      []string
	}{
		"a new network":        {},
		"an unrelated Secret":  {unlabeled: secret},
		"a restored Secret":    {unlabeled: secret, hasUnlabeledGenesis: true, issues: []string{"GenesisLost: alpha-authority lacks"}},
		"both are deleted":     {hasRun: true, issues: []string{"GenesisLost: .*are missing"}},
		"a restored ConfigMap": {hasRun: true, unlabeled: configMap, issues: []string{"GenesisLost: alpha-genesis lacks"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			if !tt.hasRun {
				f.remove("")
			}

			got, err := GenesisCopies{
				Cluster: f.Cluster, MissingLabels: withoutLabels(tt.unlabeled), HasUnlabeledGenesis: tt.hasUnlabeledGenesis,
			}.Check()

			wantIssues(t, got.Issues, tt.issues...)
			if err != nil || got.NeedsGenesis != (len(tt.issues) == 0) {
				t.Errorf("the error is %v, and NeedsGenesis %t", err, got.NeedsGenesis)
			}
		})
	}
}
