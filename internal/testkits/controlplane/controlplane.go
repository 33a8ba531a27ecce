// Package controlplane configures envtest so that its API server starts on any host.
package controlplane

import (
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// timeout is how long the API server may take to start or stop on a busy host.
const timeout = 5 * time.Minute

// New returns an environment that has not started.
func New() *envtest.Environment {
	// Without an address to advertise, the API server looks for the default route, and fails if the host is offline.
	// It accepts a loopback address only if it does not publish it as the endpoint of the Service "kubernetes".
	apiServer := &envtest.APIServer{}
	apiServer.Configure().Set("advertise-address", "127.0.0.1").Set("endpoint-reconciler-type", "none")

	return &envtest.Environment{
		ControlPlane:             envtest.ControlPlane{APIServer: apiServer, Etcd: &envtest.Etcd{}},
		ControlPlaneStartTimeout: timeout,
		ControlPlaneStopTimeout:  timeout,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: timeout},
	}
}
