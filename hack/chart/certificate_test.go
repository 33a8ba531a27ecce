package main

import (
	"bytes"
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/webhook"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func newSecret(namespace, name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
}

func certificateSecret() *corev1.Secret { return newSecret(namespace, "posnet-webhook-cert") }

// With the rights that the chart grants, the operator replaces a deleted Secret. Helm still upgrades and deletes it.
func TestCertificateSecretIsDeleted(t *testing.T) {
	suitetest.FullOnly(t, "runs the operator and Helm for two installations")
	enterRepository(t)
	c := testkube.Shared()
	watched := c.Namespace(t)
	nextChart := copyChart(t, t.TempDir(), map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: posnet, appVersion: 99.0.0, version: 99.0.0}",
	})

	for name, tt := range map[string]struct {
		values, configuration string
		watched               []string
	}{
		"all namespaces":  {"replicas=1", "posnet-webhook", nil},
		"some namespaces": {"watchNamespaces={" + watched + "}", "posnet-webhook-" + namespace, []string{watched}},
	} {
		t.Run(name, func(t *testing.T) {
			install(t, tt.values)
			awaitOtherSecretsRefused(t, watched, tt.watched == nil)

			deleteCertificate(t)
			startOperator(t, logr.Discard(), webhook.Options{Configuration: tt.configuration}, tt.watched)
			awaitCertificate(t, tt.configuration)

			deleteCertificate(t)
			awaitCertificate(t, tt.configuration)

			for _, args := range [][]string{{"upgrade", "posnet", nextChart, "--reuse-values"}, {"uninstall", "posnet"}} {
				if err := helm(t, c.Kubeconfig(t), append(args, "--namespace", namespace)...); err != nil {
					t.Fatal(err)
				}
			}
			secret := certificateSecret()
			if err := c.Client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); !apierrors.IsNotFound(err) {
				t.Errorf("the Secret after helm uninstall: got %v, want not found", err)
			}
		})
	}
}

// An operator that cannot create its Secret keeps running, and names the remedy.
func TestCertificateSecretStaysMissing(t *testing.T) {
	enterRepository(t)
	install(t, "replicas=1")
	deleteCertificate(t)

	reported := make(chan struct{}, 1)
	logger := funcr.New(func(_, line string) {
		if strings.Contains(line, "create an empty Secret") && len(reported) == 0 {
			reported <- struct{}{}
		}
	}, funcr.Options{})
	startOperator(t, logger, webhook.Options{Configuration: "uninstalled"}, nil)

	for range 2 {
		await.NoError(t, "the operator reports the missing Secret", func() error {
			select {
			case <-reported:
				return nil
			default:
				return errors.New("the log has no further report")
			}
		})
	}
}

// awaitOtherSecretsRefused waits until the operator can create no other Secret in its namespace, and none of
// this name in that of a network if there is an admission policy.
func awaitOtherSecretsRefused(t *testing.T, watched string, hasPolicy bool) {
	t.Helper()

	refused := []*corev1.Secret{newSecret(namespace, "other")}
	if hasPolicy {
		token := certificateSecret()
		token.Type = corev1.SecretTypeServiceAccountToken
		token.Annotations = map[string]string{corev1.ServiceAccountNameKey: "default"}
		refused = append(refused, token, newSecret(watched, token.Name))
	}

	as, err := client.New(operatorConfig(), client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range refused {
		await.NoError(t, "the operator cannot create "+client.ObjectKeyFromObject(secret).String(), func() error {
			return expectError(as.Create(t.Context(), secret.DeepCopy(), client.DryRunAll), "forbidden")
		})
	}
}

func deleteCertificate(t *testing.T) {
	t.Helper()

	if err := testkube.Shared().Client.Delete(t.Context(), certificateSecret()); err != nil {
		t.Fatal(err)
	}
}

// awaitCertificate waits until the Secret has a certificate whose CA is in the webhook configuration.
func awaitCertificate(t *testing.T, configuration string) {
	t.Helper()

	c := testkube.Shared().Client
	await.NoError(t, "the webhook has a certificate", func() error {
		secret := certificateSecret()
		var config admissionv1.ValidatingWebhookConfiguration
		err := errors.Join(
			c.Get(t.Context(), client.ObjectKeyFromObject(secret), secret),
			c.Get(t.Context(), client.ObjectKey{Name: configuration}, &config),
		)
		if err != nil {
			return err
		}

		if ca := secret.Data["ca.crt"]; len(ca) == 0 || !bytes.Equal(ca, config.Webhooks[0].ClientConfig.CABundle) {
			return errors.New("the webhook configuration lacks the CA of the Secret")
		}
		return nil
	})
}

// startOperator runs the operator as its ServiceAccount until the test ends.
func startOperator(t *testing.T, logger logr.Logger, w webhook.Options, watched []string) {
	t.Helper()

	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)

	address := netip.MustParseAddrPort(ports.Address(0))
	w.Host, w.Port = address.Addr().String(), int(address.Port())
	w.Namespace, w.CertDir = namespace, t.TempDir()
	m, err := controllers.NewManager(operatorConfig(), controllers.Options{
		Image: "node", WatchNamespaces: watched, MetricsAddress: "0", ProbeAddress: "0", Webhook: &w, Logger: logger,
	})
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- m.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-result; err != nil {
			t.Errorf("the operator has ended: %v", err)
		}
	})
}
