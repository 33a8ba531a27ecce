package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	crwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"
)

const (
	serviceName = "posnet-webhook"
	secretName  = "posnet-webhook-cert" // with the certificate
	fieldOwner  = "posnet-operator"

	// Files of the certificate, in its Secret and in Options.CertDir.
	certFile = "tls.crt"
	keyFile  = "tls.key"
)

// certificateInterval is the interval at which the Secret is read. The first certificate of an
// installation is served after this time at most.
const certificateInterval = 2 * time.Second

// Options configure the webhook. The installation creates the Service, an empty Secret and the
// configuration. The operator creates and renews the certificate, and replaces a deleted Secret.
type Options struct {
	Namespace     string   // of the operator
	Configuration string   // name of the ValidatingWebhookConfiguration
	ExtraDNSNames []string // of the webhook, if the API server is outside the cluster
	CertDir       string   // for the certificate in use; created if missing
	Host          string   // to listen on; empty: all
	Port          int      // to listen on; 0: 9443, to which the Service forwards

	// The operator's settings of these names, on which warnings depend.
	ReplaceOnDrain, NoDisruptionBudgets bool
}

// Server returns the webhook server for the options of the manager.
func (o Options) Server() crwebhook.Server {
	server := crwebhook.NewServer(crwebhook.Options{Host: o.Host, Port: o.Port, CertDir: o.CertDir, CertName: certFile, KeyName: keyFile})

	return limitedServer{Server: server, largeRequest: make(chan struct{}, 1)}
}

// Add adds the webhook to a manager. The manager is ready once there is a certificate. For
// forbiddenPodLabels, see speccheck.Spec.
func Add(m manager.Manager, o Options, forbiddenPodLabels []string) error {
	if err := os.MkdirAll(o.CertDir, 0o700); err != nil {
		return fmt.Errorf("create the directory for the webhook certificate: %w", err)
	}

	ready := make(chan struct{})
	rotation := &deferredManager{Manager: m}
	if err := o.addRotator(rotation, ready); err != nil {
		return err
	}

	keep := func(ctx context.Context) error { return o.keepCertificate(ctx, m, rotation.release) }
	if err := m.Add(nonLeaderRunnable(keep)); err != nil {
		return err
	}
	if err := m.AddReadyzCheck("webhook", isServing(m, ready)); err != nil {
		return err
	}
	return m.Add(nonLeaderRunnable(func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-ready:
			return register(m, networkValidator{forbiddenPodLabels, o})
		}
	}))
}

func (o Options) secretKey() types.NamespacedName {
	return types.NamespacedName{Namespace: o.Namespace, Name: secretName}
}

// keepCertificate keeps the Secret in existence and its certificate in CertDir, until ctx ends. The rotator starts only
// when there is a Secret: without one it would end the manager, which can run the networks meanwhile.
func (o Options) keepCertificate(ctx context.Context, m manager.Manager, startRotator func() error) error {
	err := wait.PollUntilContextCancel(ctx, certificateInterval, true, func(ctx context.Context) (bool, error) {
		var secret corev1.Secret
		err := m.GetAPIReader().Get(ctx, o.secretKey(), &secret)

		switch {
		case apierrors.IsNotFound(err):
			err = o.restoreSecret(ctx, m)
		case err == nil:
			if err := startRotator(); err != nil {
				return false, err
			}
			err = copyCertificate(&secret, o.CertDir)
		}

		if err != nil && ctx.Err() == nil {
			m.GetLogger().Error(err, "loading the webhook certificate failed", "dir", o.CertDir)
		}
		return false, nil
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// addRotator adds what creates and renews the certificate, on all replicas. Concurrent updates cause a conflict,
// after which the rotator reads the Secret again.
func (o Options) addRotator(m manager.Manager, ready chan struct{}) error {
	host := fmt.Sprintf("%s.%s.svc", serviceName, o.Namespace)

	return rotator.AddRotator(m, &rotator.CertRotator{
		SecretKey: o.secretKey(), CertDir: o.CertDir, CertName: certFile, KeyName: keyFile,
		CAName: "posnet-operator", CAOrganization: "posnet", FieldOwner: fieldOwner,
		DNSName:        host,
		ExtraDNSNames:  append([]string{host + ".cluster.local"}, o.ExtraDNSNames...),
		IsReady:        ready,
		ControllerName: o.Configuration + "-certificate",
		Webhooks:       []rotator.WebhookInfo{{Name: o.Configuration, Type: rotator.Validating}},
	})
}

func isServing(m manager.Manager, ready <-chan struct{}) healthz.Checker {
	return func(r *http.Request) error {
		select {
		case <-ready:
			return m.GetWebhookServer().StartedChecker()(r)
		default:
			return errors.New("the webhook has no certificate yet")
		}
	}
}

// nonLeaderRunnable runs on every replica.
type nonLeaderRunnable func(context.Context) error

func (f nonLeaderRunnable) Start(ctx context.Context) error { return f(ctx) }

func (nonLeaderRunnable) NeedLeaderElection() bool { return false }

// deferredManager holds back the runnables that are added to it, and makes a rotator wait for its Secret.
type deferredManager struct {
	manager.Manager
	held []manager.Runnable
}

func (d *deferredManager) Add(r manager.Runnable) error {
	if certRotator, ok := r.(*rotator.CertRotator); ok {
		r = awaitingSecret(certRotator)
	}

	d.held = append(d.held, r)
	return nil
}

// awaitingSecret starts a rotator again if its Secret is deleted during its start, or is not in its cache yet.
func awaitingSecret(r *rotator.CertRotator) nonLeaderRunnable {
	return func(ctx context.Context) error {
		err := wait.PollUntilContextCancel(ctx, certificateInterval, true, func(ctx context.Context) (bool, error) {
			if err := r.Start(ctx); !apierrors.IsNotFound(err) {
				return true, err
			}
			return false, nil
		})
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
}

// release passes the held runnables on to the manager, once.
func (d *deferredManager) release() error {
	for _, r := range d.held {
		if err := d.Manager.Add(r); err != nil {
			return err
		}
	}

	d.held = nil
	return nil
}

// copyCertificate copies the certificate from its Secret to the directory of the server. The kubelet
// would take up to two minutes to update a volume.
func copyCertificate(s *corev1.Secret, dir string) error {
	if len(s.Data[certFile]) == 0 {
		return nil
	}

	for _, name := range []string{keyFile, certFile} { // the rotator waits for the certificate, which is last
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path+".new", s.Data[name], 0o600); err != nil {
			return err
		}
		if err := os.Rename(path+".new", path); err != nil {
			return err
		}
	}
	return nil
}
