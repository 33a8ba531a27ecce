// Package operator measures the operator: its program in a process of its own, on a real API
// server and etcd. Pods and their nodes are simulated.
//
//	make bench-operator
//	go test ./operator -bench . -networks 50 -duration 28s   # in the directory bench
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
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
)

var (
	program  = flag.String("operator", "../../bin/operator", "the operator program to measure; a relative path starts at this directory")
	baseline = flag.String("baseline", "", "the operator program to compare with (default: that of "+baselineCommit+", from the git history)")
	sizes    = flag.String("networks", "20,200", "comma-separated numbers of networks")
	duration = flag.Duration("duration", 4*heartbeatPeriod, "how long the operator is measured while blocks are made, and again when idle")
)

const (
	baselineCommit = "b91c5de4"

	namespace    = "default"
	validators   = 4 // of each network
	image        = "posnet.example/node:bench"
	readyTimeout = 10 * time.Minute
	// settleTime is how long the operator takes to become idle after the last block. Until then, it checks that all nodes get it.
	settleTime = 40 * time.Second
	// heartbeatPeriod is the time between two heartbeats, which the operator renews a second early.
	heartbeatPeriod = converge.HeartbeatInterval - time.Second
)

// bench is the operator and what surrounds it.
type bench struct {
	*testing.B
	client     client.WithWatch
	kubeconfig string
	metrics    string // address
	operator   *exec.Cmd
	size       int                     // the number of networks
	networks   map[string]*fakeNetwork // by name
	nodeLog    *slog.Logger
}

// cost is what the two operators are compared by.
type cost struct{ readySeconds, busyCores, idleCores, peakMemory float64 }

// BenchmarkOperator measures the baseline and then this operator, each with an API server of its own. In the phase
// "busy", each network makes a block per second. In the phase "idle", none does.
//
//	ready-s                        from the creation of the first network until all are ready
//	peak-MiB                       resident memory
//	PHASE-millicores/network       processor time
//	PHASE-writing-reconciles/s     reconciles that write a status
//	PHASE-other-reconciles/s       reconciles that do not
//	idle-writes                    apart from heartbeats
//	NAME-ratio                     this operator divided by the baseline
func BenchmarkOperator(b *testing.B) {
	released := baselineProgram(b)

	for text := range strings.SplitSeq(*sizes, ",") {
		size, err := strconv.Atoi(text)
		if err != nil || size < 1 {
			b.Fatalf("-networks has the item %q: must be a positive integer", text)
		}

		var base *cost
		b.Run("networks="+text+"/baseline", func(b *testing.B) { base = newBench(b, size).measure(released) })
		b.Run("networks="+text+"/current", func(b *testing.B) {
			c := newBench(b, size).measure(*program)
			if base == nil { // it has failed, or -bench excludes it
				return
			}

			b.ReportMetric(c.readySeconds/base.readySeconds, "ready-ratio")
			b.ReportMetric(c.busyCores/base.busyCores, "busy-ratio")
			b.ReportMetric(c.idleCores/base.idleCores, "idle-ratio")
			b.ReportMetric(c.peakMemory/base.peakMemory, "memory-ratio")
		})
	}
}

func baselineProgram(b *testing.B) string {
	if *baseline != "" {
		return *baseline
	}

	progress(b, "building the operator of %s", baselineCommit)
	file := filepath.Join(b.TempDir(), "operator")
	build := exec.CommandContext(b.Context(), "go", "build", "-o", file, "./cmd/operator")
	build.Dir = releasetest.Source(b, baselineCommit)
	if out, err := build.CombinedOutput(); err != nil {
		b.Fatalf("build the operator of %s: %v: %s", baselineCommit, err, out)
	}
	return file
}

// progress prints a line at once. The log of a benchmark appears only at its end.
func progress(b *testing.B, format string, args ...any) {
	fmt.Fprintf(os.Stderr, "%s %s: %s\n", time.Now().Format(time.TimeOnly), b.Name(), fmt.Sprintf(format, args...))
}

// newBench starts an API server for a number of networks.
func newBench(b *testing.B, size int) *bench {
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

	return &bench{
		B: b, client: cluster.Client, kubeconfig: cluster.Kubeconfig(b),
		size: size, networks: map[string]*fakeNetwork{}, nodeLog: failingLogger(b),
	}
}

func (b *bench) measure(program string) *cost {
	b.createHosts(0, validators)
	b.startOperator(program)
	began := time.Now()
	b.createNetworks()
	b.awaitReady()
	ready := time.Since(began).Seconds()
	b.ReportMetric(ready, "ready-s")

	busy := b.measurePhase("busy")
	b.stopChains()
	idle := b.measurePhase("idle")
	b.ReportMetric(idle.peakMemory/(1<<20), "peak-MiB")

	heartbeats := float64(b.size) * math.Ceil(idle.seconds/heartbeatPeriod.Seconds())
	b.ReportMetric(max(0, idle.statusWrites-heartbeats)+idle.objectWrites, "idle-writes")

	return &cost{readySeconds: ready, busyCores: busy.cores(), idleCores: idle.cores(), peakMemory: idle.peakMemory}
}

func (b *bench) measurePhase(name string) usage {
	progress(b.B, "measuring the %s operator for %v", name, *duration)
	before := b.readUsage()
	time.Sleep(*duration)
	used := b.readUsage().since(before)

	if ready := b.countReady(); ready < b.size {
		b.Errorf("only %d of %d %s networks are ready", ready, b.size, name)
	}
	if used.statusWrites < float64(b.size) && *duration > converge.HeartbeatInterval {
		b.Errorf("the %s operator has written %.0f statuses of %d networks: it misses heartbeats", name, used.statusWrites, b.size)
	}
	b.ReportMetric(1000*used.cores()/float64(b.size), name+"-millicores/network")
	b.ReportMetric(used.statusWrites/used.seconds, name+"-writing-reconciles/s")
	b.ReportMetric(used.otherReconciles()/used.seconds, name+"-other-reconciles/s")
	return used
}

// stopChains returns when the operator is idle.
func (b *bench) stopChains() {
	for _, n := range b.networks {
		n.stop()
	}
	time.Sleep(settleTime)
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

func (b *bench) startOperator(program string) (stop func()) {
	ports, err := freeport.Allocate(1)
	b.check(err)
	b.Cleanup(ports.Release)
	b.metrics = ports.Address(0)
	logFile := filepath.Join(b.ArtifactDir(), "operator.log")
	log, err := os.Create(logFile)
	b.check(err)
	b.operator = exec.Command(program, "--image", image, "--webhook=false", "--leader-elect=false",
		"--metrics-address", b.metrics, "--probe-address", "0")
	b.operator.Env, b.operator.Stderr = append(os.Environ(), "KUBECONFIG="+b.kubeconfig), log
	b.check(b.operator.Start())

	stop = sync.OnceFunc(func() {
		err := errors.Join(b.operator.Process.Signal(syscall.SIGTERM), b.operator.Wait(), log.Close())
		if err != nil {
			text, _ := os.ReadFile(logFile)
			b.Errorf("the operator failed: %v: %s", err, text[max(0, len(text)-2000):])
		}
	})
	b.Cleanup(stop)
	return stop
}

func networkName(number int) string { return fmt.Sprintf("network-%d", number) }

func (b *bench) createNetworks() {
	four := int32(validators)
	for i := range b.size {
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
	for ready := 0; ready < b.size; time.Sleep(time.Second) {
		b.startCompleteNetworks(ctx)
		ready = b.countReady()
		progress(b.B, "%d of %d networks have pods, and %d are ready", len(b.networks), b.size, ready)
	}
}

func (b *bench) countReady() (ready int) {
	var list v1alpha1.PosNetworkList
	b.check(b.client.List(b.Context(), &list, client.InNamespace(namespace)))

	for _, n := range list.Items {
		if meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady) {
			ready++
		}
	}
	return ready
}
