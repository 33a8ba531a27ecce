package apiserver

import (
	"context"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

const singleValidator = "  validators: [{name: alice, stake: 1}]\n"

func TestInvalidManifests(t *testing.T) {
	t.Parallel()
	r := newNamespaceEnv(t, testkube.Shared())
	for name, tt := range map[string]struct{ network, spec, want string }{
		"no validators":            {"alpha", "  validators: []\n", "spec.validators: Invalid value"},
		"two alices":               {"alpha", "  validators: [{name: alice, stake: 1}, {name: alice, stake: 2}]\n", "duplicate entries"},
		"a replica's name":         {"alpha", "  validators: [{name: a, stake: 1, replicas: 2}, {name: a-1, stake: 2}]\n", "the name a-1 is also that of a replica of another validator"},
		"another replica's name":   {"alpha", "  validators: [{name: a, stake: 1, replicas: 2}, {name: a-1, stake: 2, replicas: 3}]\n", "the name a-1 is also that of a replica of another validator"},
		"too many":                 {"alpha", "  validators: [{name: a, stake: 1, replicas: 60}, {name: b, stake: 1, replicas: 41}]\n", "there are more than 100 validators, counting replicas"},
		"a negative stake":         {"alpha", "  validators: [{name: alice, stake: -1}]\n", "should be greater than or equal to 0"},
		"full nodes only":          {"alpha", "  validators: [{name: a, stake: 0, replicas: 3}, {name: b, stake: 0}]\n", "all nodes are full nodes, which commit no blocks; give at least one of them a stake"},
		"too much stake":           {"alpha", "  validators: [{name: alice, stake: 9007199254740992}]\n", "should be less than or equal to 9007199254740991"},
		"too much together":        {"alpha", "  validators: [{name: a, stake: 9007199254740991}, {name: b, stake: 1}]\n", "the stakes of all validators together, counting replicas, are more than 9007199254740991"},
		"a stake that is text":     {"alpha", "  validators: [{name: alice, stake: lots}]\n", "stake: expected numeric (int or float), got string"},
		"a validator's bad name":   {"alpha", "  validators: [{name: Alice, stake: 1}]\n", "a validator's name is a DNS label of at most 24 characters"},
		"a validator's long name":  {"alpha", "  validators: [{name: abcdefghijklmnopqrstuvwxy, stake: 1}]\n", "Too long"},
		"a long name":              {"abcdefghijklmnopqrstuvwxy", singleValidator, "a network's name is a DNS label of at most 24 characters"},
		"a name with a dot":        {"al.pha", singleValidator, "a network's name is a DNS label of at most 24 characters"},
		"no replicas":              {"alpha", "  validators: [{name: alice, stake: 1, replicas: 0}]\n", "replicas: Invalid value"},
		"an interval too short":    {"alpha", singleValidator + "  builder: {interval: 1ms}\n", "interval must be a duration from 10ms to 1h"},
		"no interval":              {"alpha", singleValidator + "  builder: {interval: often}\n", "interval must be a duration"},
		"too many records":         {"alpha", singleValidator + "  builder: {maxRecords: 50001}\n", "less than or equal to 50000"},
		"too few bytes":            {"alpha", singleValidator + "  builder: {maxBytes: 1}\n", "greater than or equal to 256"},
		"a pause too long":         {"alpha", singleValidator + "  consensus: {minBlockInterval: 2h}\n", "minBlockInterval must be a duration from 0s to 1h"},
		"a timeout too short":      {"alpha", singleValidator + "  consensus: {proposeTimeout: 1ms}\n", "proposeTimeout must be a duration from 10ms to 10m"},
		"an open account":          {"alpha", singleValidator + "  ledger: {accounts: [{account: bc70b89d-4521-454c-bebc-6c2456074bf2, balance: 1}]}\n", "an open account (a UUID) has no key"},
		"no account":               {"alpha", singleValidator + "  ledger: {openAccounts: true, accounts: [{account: alice, balance: 1}]}\n", "an account is an ed25519 public key"},
		"no balance":               {"alpha", singleValidator + "  ledger: {openAccounts: true, accounts: [{account: bc70b89d-4521-454c-bebc-6c2456074bf2, balance: 0}]}\n", "greater than or equal to 1"},
		"a negative reward":        {"alpha", singleValidator + "  ledger: {blockReward: -1}\n", "greater than or equal to 0"},
		"guests without a console": {"alpha", singleValidator + "  console: {guests: true}\n", "console.guests requires console.enabled"},
		"too many guests":          {"alpha", singleValidator + "  console: {maxGuests: 1001}\n", "less than or equal to 1000"},
		"few blocks":               {"alpha", singleValidator + "  storage: {keepBlocks: 999}\n", "keepBlocks must be 0, which keeps all blocks, or at least 1000"},
		"a small volume":           {"alpha", singleValidator + "  storage: {size: 1Mi}\n", "size must be a quantity of at least 64Mi"},
		"ranges of a node port": {
			"alpha", singleValidator + "  api: {service: {type: NodePort, loadBalancerSourceRanges: [192.0.2.0/24]}}\n",
			"only a load balancer restricts",
		},
		"a class without a type": {"alpha", singleValidator + "  api: {service: {loadBalancerClass: a}}\n", "only a load balancer has a class"},
		"another policy":         {"alpha", singleValidator + "  storage: {whenDeleted: Perhaps}\n", "supported values: \"Retain\", \"Delete\""},
		"a bandwidth in bytes":   {"alpha", "  validators: [{name: alice, stake: 1, bandwidth: 20MB}]\n", "such as 20Mbit"},
		"a long round trip":      {"alpha", singleValidator + "  regions: [{name: lab, roundTrips: {japan: 1001ms}}]\n", "from 0s to 1s"},
		"a negative round trip":  {"alpha", singleValidator + "  regions: [{name: lab, roundTrips: {japan: -1ms}}]\n", "from 0s to 1s"},
		"no image":               {"alpha", singleValidator + "  image: \"\"\n", "should be at least 1 chars long"},
		"no peers":               {"alpha", singleValidator + "  api: {networkPolicyPeers: []}\n", "an empty list is ambiguous"},
		"text for a switch":      {"alpha", singleValidator + "  hibernate: maybe\n", "hibernate"},
	} {
		t.Run(name, func(t *testing.T) {
			err := r.tryApply(tt.network, tt.spec)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want an error with %q", err, tt.want)
			}
		})
	}
}

func TestImmutableFields(t *testing.T) {
	t.Parallel()
	r := newNamespaceEnv(t, testkube.Shared())
	const immutable = "immutable; to delete the chain"
	r.apply("alpha", singleValidator)
	for name, edit := range map[string]func(*v1alpha1.PosNetworkSpec){
		"open accounts": func(s *v1alpha1.PosNetworkSpec) { s.Ledger.OpenAccounts = true },
		"reward":        func(s *v1alpha1.PosNetworkSpec) { s.Ledger.BlockReward = ptr.To[int64](2) },
		"accounts": func(s *v1alpha1.PosNetworkSpec) {
			s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: strings.Repeat("ab", 32), Balance: 1}}
		},
		"faucet":         func(s *v1alpha1.PosNetworkSpec) { s.Faucet.Enabled = ptr.To(false) },
		"guests":         func(s *v1alpha1.PosNetworkSpec) { s.Console.Enabled, s.Console.Guests = true, true },
		"guests' number": func(s *v1alpha1.PosNetworkSpec) { s.Console.MaxGuests = 5 },
	} {
		t.Run(name, func(t *testing.T) {
			n := r.get("alpha")
			was := n.DeepCopy()
			edit(&n.Spec)
			err := r.client.Patch(t.Context(), n, client.MergeFrom(was))
			if err == nil || !strings.Contains(err.Error(), immutable) {
				t.Errorf("got %v, want an error with %q", err, immutable)
			}
		})
	}
}

func TestUnknownFieldWarning(t *testing.T) {
	t.Parallel()
	shared := testkube.Shared()
	config := rest.CopyConfig(shared.Config)
	w := &warningRecorder{}
	config.WarningHandlerWithContext = w
	c, err := client.New(config, client.Options{Scheme: shared.Client.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	u := manifest(t, shared.Namespace(t), "alpha", singleValidator+"  validator: []\n")
	if err := c.Create(t.Context(), u, client.FieldValidation("Warn")); err != nil {
		t.Fatal(err)
	}
	if messages := w.recorded(); len(messages) != 1 || messages[0] != `unknown field "spec.validator"` {
		t.Errorf("the warnings are %q", messages)
	}
}

type warningRecorder struct {
	mu       sync.Mutex
	messages []string
}

func (w *warningRecorder) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.messages = append(w.messages, text)
}

func (w *warningRecorder) recorded() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.messages
}

// A network that is created with the Go types has the same defaults as a manifest.
func TestTypedClientDefaults(t *testing.T) {
	t.Parallel()
	r := newNamespaceEnv(t, testkube.Shared())
	alice := []v1alpha1.Validator{{Name: "alice", Stake: 1}}
	for name, tt := range map[string]struct {
		manifest string
		spec     v1alpha1.PosNetworkSpec
	}{
		"defaults": {singleValidator, v1alpha1.PosNetworkSpec{Validators: alice}},
		"zeros": {
			singleValidator + "  consensus: {minBlockInterval: 0s}\n  ledger: {blockReward: 0}\n  faucet: {enabled: false}\n  disruption: {allowQuorumLoss: false}\n  storage: {keepBlocks: 0}\n",
			v1alpha1.PosNetworkSpec{
				Validators: alice, Consensus: v1alpha1.Consensus{MinBlockInterval: &metav1.Duration{}}, Ledger: v1alpha1.Ledger{BlockReward: ptr.To[int64](0)},
				Faucet: v1alpha1.Faucet{Enabled: ptr.To(false)}, Disruption: v1alpha1.Disruption{AllowQuorumLoss: ptr.To(false)},
				Storage: v1alpha1.Storage{KeepBlocks: ptr.To[int64](0)},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r.apply(name+"-yaml", tt.manifest)
			r.create(&v1alpha1.PosNetwork{ObjectMeta: r.objectMeta(name + "-go"), Spec: tt.spec})
			want, got := r.get(name+"-yaml").Spec, r.get(name+"-go").Spec
			if !equality.Semantic.DeepEqual(got, want) {
				t.Errorf("the specs differ:\n  Go %+v\nYAML %+v", got, want)
			}
		})
	}
}
