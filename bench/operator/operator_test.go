// Package operator measures the operator: its program in a process of its own, on a real API
// server and etcd. Pods and their nodes are simulated.
//
//	make bench-operator
//	go test ./operator -bench . -networks 50 -duration 20s   # in the directory bench
package operator

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/test/freeport"
	"github.com/posnet/posnet/test/kubetest"
)

var (
	program  = flag.String("operator", "../../bin/operator", "the operator program to measure; a relative path starts at this directory")
	networks = flag.Int("networks", 200, "the number of networks")
	duration = flag.Duration("duration", time.Minute, "how long the operator is measured while blocks are made")
)

const (
	namespace    = "default"
	validators   = 4 // of each network
	image        = "posnet.example/node:bench"
	readyTimeout = 10 * time.Minute
	// settleTime is how long the operator takes to become idle after the last block: three
	// polls of the nodes.
	settleTime = 20 * time.Second
	// idleReconciles is the number of reconciles of each network that find nothing to do.
	idleReconciles = 5
)

// bench is the operator and what surrounds it.
type bench struct {
	*testing.B
	client   client.WithWatch
	metrics  string // address
	operator *exec.Cmd
	networks map[string]*fakeNetwork // by name
	nodeLog  *slog.Logger
}

// BenchmarkOperator measures the operator with many networks.
//
//	ready-s                             from the creation of the first network until all are ready
//	peak-MiB, cores, status-writes/s    while each network makes a block per second
//	idle-reconcile-ms, idle-writes      of idle networks; the time includes heartbeats, the writes do not
func BenchmarkOperator(b *testing.B) {
	b.ReportMetric(0, "ns/op")
	cluster, err := kubetest.Start()
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			b.Error(err)
		}
	})
	o := &bench{B: b, client: cluster.Client, networks: map[string]*fakeNetwork{}, nodeLog: failingLogger(b)}
	o.startOperator(cluster.Kubeconfig(b))
	began := time.Now()
	o.createNetworks()
	o.awaitReady()
	b.ReportMetric(time.Since(began).Seconds(), "ready-s")

	before := o.readUsage()
	time.Sleep(*duration)
	after := o.readUsage()
	b.ReportMetric(after.peakMemory/(1<<20), "peak-MiB")
	b.ReportMetric((after.processor-before.processor)/duration.Seconds(), "cores")
	b.ReportMetric((after.statusWrites-before.statusWrites)/duration.Seconds(), "status-writes/s")

	for _, n := range o.networks {
		n.stop()
	}
	time.Sleep(settleTime)
	idleSince := time.Now()
	before = o.readUsage()
	for range idleReconciles {
		o.touchPods()
		time.Sleep(time.Second)
	}
	time.Sleep(settleTime / 4)
	after = o.readUsage()
	b.ReportMetric(1000*(after.reconcileSeconds-before.reconcileSeconds)/(after.reconciles-before.reconciles), "idle-reconcile-ms")

	// The operator renews a heartbeat a second early.
	heartbeats := float64(*networks) * math.Ceil(time.Since(idleSince).Seconds()/(converge.HeartbeatInterval.Seconds()-1))
	b.ReportMetric(max(0, after.statusWrites-before.statusWrites-heartbeats)+after.objectWrites-before.objectWrites, "idle-writes")
}

func (b *bench) check(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// failingLogger returns a logger whose errors fail the benchmark. A fake node logs an error and closes the connection
// if it cannot serve a request. The benchmark would then measure the operator's reconnects.
func failingLogger(b *testing.B) *slog.Logger {
	log, err := os.Create(filepath.Join(b.ArtifactDir(), "nodes.log"))
	if err != nil {
		b.Fatal(err)
	}

	b.Cleanup(func() {
		text, err := os.ReadFile(log.Name())
		if err := errors.Join(err, log.Close()); err != nil {
			b.Error(err)
		}
		if len(text) > 0 {
			b.Errorf("a fake node failed: %.2000s", text)
		}
	})

	return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelError}))
}

func (b *bench) startOperator(kubeconfig string) {
	ports, err := freeport.Allocate(1)
	b.check(err)
	b.Cleanup(ports.Release)
	b.metrics = ports.Address(0)
	logFile := filepath.Join(b.ArtifactDir(), "operator.log")
	log, err := os.Create(logFile)
	b.check(err)
	b.operator = exec.Command(*program, "--image", image, "--webhook=false", "--leader-elect=false", "--metrics-address", b.metrics, "--probe-address", "0")
	b.operator.Env, b.operator.Stderr = append(os.Environ(), "KUBECONFIG="+kubeconfig), log
	b.check(b.operator.Start())
	b.Cleanup(func() {
		err := errors.Join(b.operator.Process.Signal(syscall.SIGTERM), b.operator.Wait(), log.Close())
		if err != nil {
			text, _ := os.ReadFile(logFile)
			b.Errorf("the operator failed: %v: %s", err, text[max(0, len(text)-2000):])
		}
	})
}

func networkName(number int) string { return fmt.Sprintf("network-%d", number) }

func (b *bench) createNetworks() {
	four := int32(validators)
	for i := range *networks {
		b.check(b.client.Create(b.Context(), &v1alpha1.PosNetwork{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: networkName(i)},
			Spec:       v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "v", Stake: 25, Replicas: &four}}},
		}))
	}
}

// awaitReady starts the pods of each network once the operator has created its objects, and
// waits until all networks are ready.
func (b *bench) awaitReady() {
	ctx, cancel := context.WithTimeout(b.Context(), readyTimeout)
	defer cancel()
	for ready := 0; ready < *networks; time.Sleep(time.Second) {
		for i := range *networks {
			if b.networks[networkName(i)] == nil {
				b.check(b.startPods(ctx, i))
			}
		}
		var list v1alpha1.PosNetworkList
		b.check(b.client.List(ctx, &list, client.InNamespace(namespace)))
		ready = 0
		for _, n := range list.Items {
			if meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady) {
				ready++
			}
		}
	}
}

// touchPods changes an annotation on a pod of each network, which triggers a reconcile.
func (b *bench) touchPods() {
	patch := client.RawPatch("application/merge-patch+json", fmt.Appendf(nil, `{"metadata":{"annotations":{"bench":"%d"}}}`, time.Now().UnixNano()))
	for i := range *networks {
		var pods corev1.PodList
		b.check(b.client.List(b.Context(), &pods, client.InNamespace(namespace), client.MatchingLabels{networkLabel: networkName(i)}, client.Limit(1)))
		b.check(b.client.Patch(b.Context(), &pods.Items[0], patch))
	}
}
