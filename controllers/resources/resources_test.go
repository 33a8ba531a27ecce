package resources_test

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

const alice = manifestHeader + "  validators: [{name: alice, stake: 1}]\n"

func TestNewRequiresImage(t *testing.T) {
	in := input(t, network(t, alice))
	in.Image = ""
	if _, err := resources.New(in); err == nil || !strings.Contains(err.Error(), "POSNET_IMAGE") {
		t.Errorf("without an image: %v", err)
	}
}

// Lost keys have no Secret. All other objects remain.
func TestMissingKeys(t *testing.T) {
	in := input(t, network(t, alice))
	count := len(objects(t, in).All())
	delete(in.Keys, "alice")
	in.Authority = types.PrivateKey{}
	o := objects(t, in)
	if o.Validators[0].Keys != nil || len(o.CreateOnce) != 1 || len(o.All()) != count-2 {
		t.Errorf("without keys and authority, there are %d of %d objects", len(o.All()), count)
	}
}

// Only the Service for clients can lead to another network.
func TestForwardTo(t *testing.T) {
	in := input(t, network(t, alice+"  api: {forwardTo: other}\n"))
	for _, o := range objects(t, in).Shared {
		s, ok := o.(*corev1.Service)
		if !ok {
			continue
		}
		want := in.Network.Name
		if s.Name == resources.APIName(want) {
			want = "other"
		}
		if got := s.Spec.Selector[v1alpha1.LabelNetwork]; got != want {
			t.Errorf("Service %s selects the pods of %s, want %s", s.Name, got, want)
		}
	}
}

func TestSecretsReadBack(t *testing.T) {
	in := input(t, network(t, alice))
	o := objects(t, in)
	k, err := resources.ReadKeys(o.Validators[0].Keys)
	if err != nil || !reflect.DeepEqual(k, keys("alice")) {
		t.Errorf("keys: %v, error %v", k, err)
	}
	a, g, err := resources.ReadAuthority(o.CreateOnce[0].(*corev1.Secret))
	if err != nil || !reflect.DeepEqual(a, key("authority")) || g.Network() != in.Genesis.Network() {
		t.Errorf("authority: %v, error %v", a, err)
	}
	g, err = resources.ReadGenesis(o.CreateOnce[1].(*corev1.ConfigMap))
	if err != nil || g.Network() != in.Genesis.Network() {
		t.Errorf("genesis: %v, error %v", g, err)
	}
}

func TestInvalidSecrets(t *testing.T) {
	valid := string(keys("alice").Encode())
	secret := key("alice").Seed()
	for name, tt := range map[string]struct {
		file, text, annotation string
		want                   string
	}{
		"no file":       {"other", valid, "", "the Secret s has no keys.json"},
		"no JSON":       {resources.KeysFile, "hello", "", "the Secret s: keys.json: the file must contain one JSON object"},
		"missing key":   {resources.KeysFile, `{"sign": "` + strings.Repeat("ab", 32) + `"}`, "", `the Secret s: keys.json must contain "sign" and "vrf", 64 hex digits each`},
		"unknown field": {resources.KeysFile, strings.Replace(valid, "vrf", "verify", 1), "", `unknown field "verify"`},
		"other key":     {resources.KeysFile, valid, "00ff", "the Secret s has the key " + key("alice").Public().String() + ", but its annotation posnet.dev/key is 00ff"},
		"invalid digit": {resources.KeysFile, strings.Replace(valid, `"vrf": "`, `"vrf": "x`, 1), "", "got 65 characters"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "s"}, Data: map[string][]byte{tt.file: []byte(tt.text)}}
			if tt.annotation != "" {
				s.Annotations = map[string]string{v1alpha1.AnnotationKey: tt.annotation}
			}
			_, err := resources.ReadKeys(s)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("error %v, want one with %q", err, tt.want)
			}
			if err != nil && strings.Contains(err.Error(), hex.EncodeToString(secret[:8])) {
				t.Errorf("the error contains the private key: %v", err)
			}
		})
	}
	empty := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "s"}, Data: map[string][]byte{resources.AuthorityFile: []byte("{}")}}
	if _, _, err := resources.ReadAuthority(empty); err == nil || !strings.Contains(err.Error(), `authority.json must contain "sign"`) {
		t.Errorf("the error for an authority without a key is %v", err)
	}
}

func TestInvalidGenesis(t *testing.T) {
	for text, want := range map[string]string{
		"":                 "ConfigMap g has no genesis.json",
		`{"name":"alpha"}`: "ConfigMap g: genesis.json: genesis: authority is missing",
	} {
		c := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "g"}, Data: map[string]string{}}
		if text != "" {
			c.Data[resources.GenesisFile] = text
		}
		if _, err := resources.ReadGenesis(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error for %q is %v, want one with %q", text, err, want)
		}
	}
}

// A change of the configuration changes the pod template, a change of the peers does not.
func TestConfigsAndTemplates(t *testing.T) {
	build := func(change func(*config.Config), leaving ...string) *resources.Objects {
		in := input(t, network(t, alice), leaving...)
		change(in.Topology.Nodes[0].Config)
		return objects(t, in)
	}
	peers := func(o *resources.Objects) string { return o.Shared[0].(*corev1.ConfigMap).Data[resources.PeersFile] }
	old := build(func(*config.Config) {})
	for name, change := range map[string]func(*config.Config){
		"name":     func(c *config.Config) { c.Name = "bob" },
		"data":     func(c *config.Config) { c.DataDir = "/data/other" },
		"console":  func(c *config.Config) { c.Listen.Console = ":9090" },
		"rule":     func(c *config.Config) { c.Builder.When = "true" },
		"timeout":  func(c *config.Config) { c.Consensus.ProposeTimeout++ },
		"logLevel": func(c *config.Config) { c.LogLevel = "debug" },
		"pprof":    func(c *config.Config) { c.Pprof = true },
	} {
		now := build(change)
		if now.Validators[0].Config.Name == old.Validators[0].Config.Name || resources.HasTemplate(old.Validators[0].StatefulSet, now.Validators[0].StatefulSet) {
			t.Errorf("after a change of %s the template is the same", name)
		}
		if peers(now) != peers(old) {
			t.Errorf("after a change of %s the peers are %s", name, peers(now))
		}
	}
	more := build(func(*config.Config) {}, "mallory")
	if !resources.HasTemplate(old.Validators[0].StatefulSet, more.Validators[0].StatefulSet) || peers(more) == peers(old) {
		t.Errorf("with another peer: peers %s", peers(more))
	}
	if set := more.Validators[0].StatefulSet; resources.IsHeld(set) {
		t.Error("a new StatefulSet is held")
	} else if resources.HoldRevision(set); !resources.IsHeld(set) {
		t.Error("HoldRevision has no effect")
	}
}

func TestKeepSize(t *testing.T) {
	claim := func(size string) *corev1.PersistentVolumeClaim {
		return objects(t, input(t, network(t, alice+"  storage: {size: "+size+"}\n"))).Validators[0].Claim
	}
	for _, tt := range []struct{ live, want, result string }{{"1Gi", "2Gi", "2Gi"}, {"2Gi", "1Gi", "2Gi"}, {"1Gi", "1024Mi", "1Gi"}} {
		want := claim(tt.want)
		resources.KeepSize(want, claim(tt.live))
		if got := want.Spec.Resources.Requests.Storage(); got.Cmp(resource.MustParse(tt.result)) != 0 {
			t.Errorf("the size is %[3]s for a live claim of %[1]s and a desired one of %[2]s", tt.live, tt.want, got)
		}
	}
}

func TestEndpoints(t *testing.T) {
	n := network(t, alice)
	if got, want := resources.Endpoints(n), (v1alpha1.Endpoints{API: "ws://alpha-api.games.svc:9000/ws"}); got != want {
		t.Errorf("endpoints %+v, want %+v", got, want)
	}
	n.Spec.Console.Enabled = true
	if got := resources.Endpoints(n).Console; got != "alpha-api.games.svc:9090" {
		t.Errorf("the console is at %s", got)
	}
	if got := resources.NodeAddress(n, "alice"); got != "alpha-alice-0.alpha-nodes.games.svc:9000" {
		t.Errorf("the API of alice is at %s", got)
	}
}

func TestServiceSelection(t *testing.T) {
	const fullNode = manifestHeader + "  validators: [{name: alice, stake: 1}, {name: api, stake: 0}]\n"
	for name, tt := range map[string]struct {
		manifest string
		ready    bool
		want     string // role; empty: every node
	}{
		"no full nodes":         {alice, false, ""},
		"no full node is ready": {fullNode, false, ""},
		"a full node is ready":  {fullNode, true, resources.RoleFullNode},
		"guests":                {fullNode + "  console: {enabled: true, guests: true}\n", true, resources.RoleValidator},
		"guests only":           {alice + "  console: {enabled: true, guests: true}\n", false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			in := input(t, network(t, tt.manifest))
			in.FullNodeReady = tt.ready
			for _, o := range objects(t, in).Shared {
				if s, ok := o.(*corev1.Service); ok && s.Name == "alpha-api" && s.Spec.Selector[v1alpha1.LabelRole] != tt.want {
					t.Errorf("the selector is %v, want the role %q", s.Spec.Selector, tt.want)
				}
			}
		})
	}
}

// A change of stake changes the role of the running pod only. Other changes of the template include it.
func TestKeepRole(t *testing.T) {
	original := input(t, network(t, alice)).Genesis
	set := func(stake, rule string) *appsv1.StatefulSet {
		text := manifestHeader + "  validators: [{name: alice, stake: 1}, {name: api, stake: " + stake + "}]\n  builder: {when: '" + rule + "'}\n"
		in := input(t, network(t, text))
		in.Genesis = original
		return objects(t, in).Validators[1].StatefulSet
	}
	live := set("0", "true")
	unchanged, changed := set("1", "true"), set("1", "false")
	resources.KeepRole(unchanged, live)
	resources.KeepRole(changed, live)
	if !reflect.DeepEqual(unchanged.Spec.Template, live.Spec.Template) {
		t.Errorf("a change of stake changes the template to %+v", unchanged.Spec.Template)
	}
	if role := changed.Spec.Template.Labels[v1alpha1.LabelRole]; role != resources.RoleValidator {
		t.Errorf("the role in a new template is %q", role)
	}
	delete(live.Spec.Template.Labels, v1alpha1.LabelRole) // by an earlier operator
	again := set("1", "true")
	resources.KeepRole(again, live)
	if !reflect.DeepEqual(again.Spec.Template, live.Spec.Template) {
		t.Errorf("a template without a role changes to %+v", again.Spec.Template)
	}
}

// Each reconcile builds all objects, so a large genesis must not be encoded for each validator.
func TestGenesisCostDoesNotGrowWithValidators(t *testing.T) {
	accountAllocations := func(validators int) float64 {
		in := input(t, network(t, manifestHeader+fmt.Sprintf("  validators: [{name: v, stake: 1, replicas: %d}]\n", validators)))
		without := testing.AllocsPerRun(1, func() { objects(t, in) })
		for i := range 1000 {
			in.Genesis.Accounts = append(in.Genesis.Accounts, genesis.Account{Account: types.KeyedAccount(key(fmt.Sprint(i)).Public()), Balance: 1})
		}
		return testing.AllocsPerRun(1, func() { objects(t, in) }) - without
	}
	if few, many := accountAllocations(2), accountAllocations(20); many > 2*few {
		t.Errorf("the accounts take %.0f allocations with 20 validators and %.0f with 2, want about the same", many, few)
	}
}
