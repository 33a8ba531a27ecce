package webhook_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/webhook"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestMain(m *testing.M) { os.Exit(testkube.Main(m)) }

// testServer is a manager with the webhook.
type testServer struct {
	t            *testing.T
	client       client.Client
	namespace    string
	options      webhook.Options
	probeAddress string // of /readyz
}

func startTestServer(t *testing.T) *testServer {
	t.Helper()
	suitetest.Long(t)
	c := testkube.Shared()
	r := &testServer{t: t, client: c.Client, namespace: c.Namespace(t), probeAddress: freeAddress(t)}
	_, port, err := net.SplitHostPort(freeAddress(t))
	if err != nil {
		t.Fatal(err)
	}
	r.options = webhook.Options{
		Namespace: r.namespace, Configuration: r.namespace,
		CertDir: t.TempDir(), ExtraDNSNames: []string{"localhost"}, Host: "localhost",
	}
	if _, err := fmt.Sscan(port, &r.options.Port); err != nil {
		t.Fatal(err)
	}
	r.createConfiguration()
	m, err := ctrl.NewManager(c.Config, ctrl.Options{
		Scheme: c.Client.Scheme(), Logger: logr.Discard(), WebhookServer: r.options.Server(),
		HealthProbeBindAddress: r.probeAddress, Metrics: metricsserver.Options{BindAddress: "0"},
		Cache: cache.Options{DefaultNamespaces: map[string]cache.Config{r.namespace: {}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := webhook.Add(m, r.options, nil); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- m.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-result; err != nil {
			t.Errorf("the manager: %v", err)
		}
	})
	return r
}

// createConfiguration creates the empty Secret and the webhook configuration, like an installation.
func (r *testServer) createConfiguration() {
	r.t.Helper()
	var webhooks []admissionv1.ValidatingWebhook
	none, ignore, equivalent := admissionv1.SideEffectClassNone, admissionv1.Ignore, admissionv1.Equivalent
	for _, kind := range []string{"posnetwork", "postest"} {
		path := fmt.Sprintf("https://localhost:%d/validate-posnet-dev-v1alpha1-%s", r.options.Port, kind)
		webhooks = append(webhooks, admissionv1.ValidatingWebhook{
			Name: kind + "s.posnet.dev", SideEffects: &none, AdmissionReviewVersions: []string{"v1"}, FailurePolicy: &ignore, MatchPolicy: &equivalent,
			ClientConfig: admissionv1.WebhookClientConfig{URL: &path},
			NamespaceSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{
				Key: corev1.LabelMetadataName, Operator: metav1.LabelSelectorOpIn, Values: []string{r.namespace},
			}}},
			Rules: []admissionv1.RuleWithOperations{{
				Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
				Rule:       admissionv1.Rule{APIGroups: []string{"posnet.dev"}, APIVersions: []string{"v1alpha1"}, Resources: []string{kind + "s"}},
			}},
		})
	}
	for _, o := range []client.Object{
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "posnet-webhook-cert"}},
		&admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: r.options.Configuration}, Webhooks: webhooks},
	} {
		if err := r.client.Create(r.t.Context(), o); err != nil {
			r.t.Fatal(err)
		}
		r.t.Cleanup(func() { r.client.Delete(context.Background(), o) })
	}
}

// freeAddress returns an address that is reserved until the test ends.
func freeAddress(t *testing.T) string {
	t.Helper()
	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	return ports.Address(0)
}

func (r *testServer) awaitReady() {
	r.t.Helper()
	await.NoError(r.t, "the manager is ready", func() error {
		response, err := http.Get("http://" + r.probeAddress + "/readyz")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s", response.Status)
		}
		return nil
	})

	// The API server ignores the webhook until it has seen its CA.
	invalid := r.newNetwork("bad", "  validators: [{name: c, stake: 1}]\n  builder: {when: \"1\"}\n")
	await.NoError(r.t, "the API server calls the webhook", func() error {
		if err := r.client.Create(r.t.Context(), invalid.DeepCopy(), client.DryRunAll); !apierrors.IsInvalid(err) {
			return fmt.Errorf("an invalid rule: %w", err)
		}
		return nil
	})
}

func (r *testServer) newNetwork(name, spec string) *v1alpha1.PosNetwork {
	r.t.Helper()
	n, err := manifest.Read("test", strings.NewReader("apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: "+name+"}\nspec:\n"+spec))
	if err != nil {
		r.t.Fatal(err)
	}
	n.Namespace = r.namespace
	return n
}

func TestAdmission(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	const one = "  validators: [{name: c, stake: 1}]\n"
	valid := r.newNetwork("a-b", one)
	if err := r.client.Create(t.Context(), valid); err != nil {
		t.Fatalf("a valid network: %v", err)
	}
	for name, tt := range map[string]struct {
		network *v1alpha1.PosNetwork
		want    []string
	}{
		"a rule that does not compile": {r.newNetwork("bad", one+"  builder: {when: \"pool.size >=\"}\n"),
			[]string{`PosNetwork.posnet.dev "bad" is invalid`, "spec.builder.when: Invalid value", "column 13", "a rule is a CEL expression"}},
		"two invalid rules": {r.newNetwork("bad", "  validators: [{name: c, stake: 1, builder: {when: \"height\"}}]\n  builder: {when: \"pool.sice > 1\"}\n"),
			[]string{"spec.builder.when", "did you mean 'pool.size'?", "spec.validators[0].builder.when", "it must be a bool"}},
		"an account with an invalid key": {r.newNetwork("bad", one+"  ledger: {accounts: [{account: \""+strings.Repeat("0", 64)+"\", balance: 1}]}\n"),
			[]string{"spec.ledger.accounts[0].account: Invalid value", "is not a valid ed25519 public key"}},
	} {
		err := r.client.Create(t.Context(), tt.network)
		if !apierrors.IsInvalid(err) {
			t.Errorf("%s: %v", name, err)
			continue
		}
		for _, want := range tt.want {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %q is missing in: %v", name, want, err)
			}
		}
	}
	was := valid.DeepCopy()
	valid.Spec.Builder.When = "1"
	if err := r.client.Patch(t.Context(), valid, client.MergeFrom(was)); !apierrors.IsInvalid(err) {
		t.Errorf("an update with an invalid rule: %v", err)
	}
	was.Spec.Builder.When = "true"
	if err := r.client.Update(t.Context(), was); err != nil {
		t.Errorf("an update with a valid rule: %v", err)
	}
}

// The schema and the webhook reject invalid tests, and changes of tests.
func TestAdmissionOfTests(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	create := func(steps ...v1alpha1.TestStep) (*v1alpha1.PosTest, error) {
		test := &v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, GenerateName: "test-"}, Spec: v1alpha1.PosTestSpec{Network: "alpha", Steps: steps}}
		return test, r.client.Create(t.Context(), test)
	}
	reset := &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"reset":{"networkId":%q}}`, strings.Repeat("a", 64))}
	for want, step := range map[string]v1alpha1.TestStep{
		`spec.steps[0].until: Invalid value: expression "block > 1": column 1: undeclared reference to 'block'`: {Name: "one", Until: "block > 1"},
		"cannot reset":                                  {Name: "one", Apply: reset},
		"load.sent requires spec.load":                  {Name: "one", Always: "load.sent > 1"},
		"list it in stop or in disconnect, not in both": {Name: "one", Stop: []string{"a", "b"}, Disconnect: []string{"b"}},
	} {
		if _, err := create(step); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is\n  %v\nwant\n  %s", err, want)
		}
	}
	edit := &runtime.RawExtension{Raw: []byte(`{"validators":[{"name":"eve","stake":1}]}`)}
	test, err := create(v1alpha1.TestStep{Name: "one", Until: "blocks > 1", Apply: edit})
	if err != nil {
		t.Fatal(err)
	}
	if s := test.Spec.Steps[0]; s.For.Duration != time.Minute || string(s.Apply.Raw) != string(edit.Raw) || test.Status.ObservedGeneration != -1 {
		t.Errorf("the stored test is %+v", test)
	}
	was := test.DeepCopy()
	test.Labels = map[string]string{"a": "b"}
	if err := r.client.Patch(t.Context(), test, client.MergeFrom(was)); err != nil {
		t.Errorf("a new label: %v", err)
	}
	test.Spec.Steps[0].Apply.Raw = []byte(`{"validators":[{"name":"eve","stake":2}]}`)
	if err := r.client.Patch(t.Context(), test, client.MergeFrom(was)); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "a test runs once and is immutable") {
		t.Errorf("a changed test: %v", err)
	}
}

func TestCertificateRecreated(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	key := client.ObjectKey{Namespace: r.namespace, Name: "posnet-webhook-cert"}
	var s corev1.Secret
	if err := r.client.Get(t.Context(), key, &s); err != nil {
		t.Fatal(err)
	}
	first := string(s.Data["tls.crt"])
	if first == "" {
		t.Fatal("there is no certificate in the Secret")
	}
	s.Data = nil
	if err := r.client.Update(t.Context(), &s); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "there is a new certificate", func() error {
		if err := r.client.Get(t.Context(), key, &s); err != nil {
			return err
		}
		if now := string(s.Data["tls.crt"]); now == "" || now == first {
			return fmt.Errorf("the certificate has %d bytes and is the old one: %v", len(now), now == first)
		}
		return nil
	})
	invalid := r.newNetwork("bad", "  validators: [{name: c, stake: 1}]\n  builder: {when: \"1\"}\n")
	await.NoError(t, "the webhook rejects networks again", func() error {
		err := r.client.Create(t.Context(), invalid.DeepCopy())
		if err == nil {
			r.client.Delete(t.Context(), invalid.DeepCopy())
		}
		if !apierrors.IsInvalid(err) {
			return fmt.Errorf("an invalid rule: %w", err)
		}
		return nil
	})
}

// checkOnlyUpdates lets a test store a network that the webhook rejects.
func (r *testServer) checkOnlyUpdates() {
	r.t.Helper()
	config := &admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: r.options.Configuration}}
	const updatesOnly = `[{"op":"replace","path":"/webhooks/0/rules/0/operations","value":["UPDATE"]}]`
	if err := r.client.Patch(r.t.Context(), config, client.RawPatch(apitypes.JSONPatchType, []byte(updatesOnly))); err != nil {
		r.t.Fatal(err)
	}
}

// A stored network can be edited although its immutable accounts are invalid, and its status cannot be decoded.
func TestUpdateOfInvalidNetwork(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	r.checkOnlyUpdates()

	n := r.newNetwork("old", "  validators: [{name: c, stake: 1}]\n")
	n.Spec.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: strings.Repeat("0", 64), Balance: 1}}
	await.NoError(t, "the network is stored", func() error { return r.client.Create(t.Context(), n) })
	u := stored.Reference(v1alpha1.Kind, n)
	merge := func(text string) client.Patch { return client.RawPatch(apitypes.MergePatchType, []byte(text)) }
	if err := r.client.Status().Patch(t.Context(), u, merge(`{"status":{"headTime":"2026-01-02t03:04:05z"}}`)); err != nil {
		t.Fatal(err)
	}

	if err := r.client.Patch(t.Context(), u, merge(`{"spec":{"builder":{"when":"1"}}}`)); !apierrors.IsInvalid(err) {
		t.Errorf("an invalid rule: %v", err)
	}
	if err := r.client.Patch(t.Context(), u, merge(`{"spec":{"hibernate":true}}`)); err != nil {
		t.Errorf("a valid edit: %v", err)
	}

	// A reset can change the accounts, which must then be valid.
	id := strings.Repeat("a", 64)
	if err := r.client.Status().Patch(t.Context(), u, merge(`{"status":{"networkId":"`+id+`"}}`)); err != nil {
		t.Fatal(err)
	}
	resetTo := func(accounts string) error {
		return r.client.Patch(t.Context(), u, merge(`{"spec":{"reset":{"networkId":"`+id+`"},"ledger":{"accounts":`+accounts+`}}}`))
	}
	err := resetTo(`[{"account":"` + strings.Repeat("0", 64) + `","balance":2}]`)
	if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "spec.ledger.accounts[0].account") {
		t.Errorf("a reset with an invalid account: %v", err)
	}
	if err := resetTo("null"); err != nil {
		t.Errorf("a reset without that account: %v", err)
	}
}

// A network that an earlier release has stored keeps its invalid values, but gets no further ones.
func TestStoredTemplateErrorsDoNotBlockEdits(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	r.checkOnlyUpdates()

	n := r.newNetwork("old", `  validators: [{name: a, stake: 1}, {name: b, stake: 1, template: {labels: {owner: ann@example.com}}}]
  template: {resources: {requests: {cpu: 2}, limits: {cpu: 1}}}
`)
	await.NoError(t, "the network is stored", func() error { return r.client.Create(t.Context(), n) })

	const b = `{"name":"b","stake":1,"template":{"labels":{"owner":"ann@example.com"}}}`
	for _, tt := range []struct{ spec, want string }{
		{`{"hibernate":true}`, ""},
		{`{"validators":[` + b + `]}`, ""},
		{`{"validators":[` + b + `,` + strings.Replace(b, `"b"`, `"c"`, 1) + `]}`, "template.labels[owner]: Invalid value"},
		{`{"template":{"nodeSelector":{"a b":"c"}}}`, `is invalid: spec.template.nodeSelector[a b]`},
		{`{"api":{"service":{"annotations":{"a b":"c"}}}}`, `is invalid: spec.api.service.annotations`},
		{`{"storage":{"storageClassName":"Fast"}}`, `is invalid: spec.storage.storageClassName`},
		{`{"template":{"resources":null}}`, ""},
		{`{"template":{"resources":{"requests":{"cpu":2},"limits":{"cpu":1}}}}`, "must not be more than the limit of 1"},
	} {
		err := r.client.Patch(t.Context(), n, client.RawPatch(apitypes.MergePatchType, []byte(`{"spec":`+tt.spec+`}`)))
		if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got %v, want %q", tt.spec, err, tt.want)
		}
	}

	if err := r.client.Delete(t.Context(), n); err != nil {
		t.Error(err)
	}
}

// newWarnedClient returns a client, and the warnings that it receives.
func (r *testServer) newWarnedClient() (client.Client, *strings.Builder) {
	warnings := &strings.Builder{}
	config := rest.CopyConfig(testkube.Shared().Config)
	config.WarningHandler = rest.NewWarningWriter(warnings, rest.WarningWriterOptions{})

	c, err := client.New(config, client.Options{Scheme: r.client.Scheme()})
	if err != nil {
		r.t.Fatal(err)
	}
	return c, warnings
}

func TestHelmTestHookIsRejected(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()

	for hooks, isTestHook := range map[string]bool{
		"test": true, "test-success": true, "post-install, Test": true, "post-install": false, "": false,
	} {
		check := func(action string, err error) {
			if apierrors.IsInvalid(err) != isTestHook || (err != nil) != isTestHook {
				t.Errorf("%s with the hooks %q has the error %v", action, hooks, err)
			}
		}

		plain := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "alpha"}}
		plain.ObjectMeta = metav1.ObjectMeta{Namespace: r.namespace, GenerateName: "test-"}
		hook := plain.DeepCopy()
		hook.Annotations = map[string]string{"helm.sh/hook": hooks}
		check("a creation", r.client.Create(t.Context(), hook))

		if err := r.client.Create(t.Context(), plain); err != nil {
			t.Fatal(err)
		}
		plain.Annotations = map[string]string{"helm.sh/hook": hooks}
		check("an update", r.client.Update(t.Context(), plain))
	}
}

func TestNewStorageClassWarns(t *testing.T) {
	t.Parallel()
	r := startTestServer(t)
	r.awaitReady()
	n := r.newNetwork("alpha", "  validators: [{name: c, stake: 1}]\n")
	if err := r.client.Create(t.Context(), n); err != nil {
		t.Fatal(err)
	}

	c, warnings := r.newWarnedClient()

	n.Spec.Storage.StorageClassName = new("fast")
	if err := c.Update(t.Context(), n); err != nil || !strings.Contains(warnings.String(), "kubectl posnet replace") {
		t.Errorf("got the warnings %q and the error %v", warnings.String(), err)
	}

	n.Spec.Hibernate = true
	for _, isOn := range []bool{false, true} {
		n.Spec.Disruption.ReplaceOnDrain = &isOn
		if err := c.Update(t.Context(), n); err != nil || strings.Contains(warnings.String(), "hibernated") != isOn {
			t.Errorf("with replaceOnDrain %t, got the warnings %q and the error %v", isOn, warnings.String(), err)
		}
	}

	for _, host := range []string{"app.example", "null"} {
		n.Spec.API.AllowedHosts = []string{host}
		if err := c.Update(t.Context(), n); err != nil || strings.Contains(warnings.String(), "every website") != (host == "null") {
			t.Errorf("with the allowed host %s, got the warnings %q and the error %v", host, warnings.String(), err)
		}
	}

	current := strings.Repeat("a", 64)
	n.Status.NetworkID = current
	if err := c.Status().Update(t.Context(), n); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{current, strings.Repeat("b", 64)} {
		n.Spec.Reset = &v1alpha1.Reset{NetworkID: id}
		if err := c.Update(t.Context(), n); err != nil || strings.Contains(warnings.String(), current) == (id == current) {
			t.Errorf("a reset of %s has the warnings %q and the error %v", id, warnings.String(), err)
		}
	}
}
