//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
)

var startRounds = flag.Int("start-rounds", 0, "run TestStartTime with this number of rounds")

const startPods = 4

// The stages of a start. Those of pods are reached with the last pod.
const (
	stageStatus    = "first status"
	stageCreated   = "pods created"
	stageScheduled = "volumes bound"
	stageRunning   = "running"
	stagePodsReady = "pods ready"
	stageReady     = "Ready"
)

var stages = []string{stageStatus, stageCreated, stageScheduled, stageRunning, stagePodsReady, stageReady}

// startTimes has the time at which a start has reached each stage.
type startTimes map[string]time.Duration

// TestStartTime is a benchmark. It alternates the start of the README's network, its reset, and the limit of any operator:
// plain StatefulSets with the same image and claims. The first start follows the installation at once.
func TestStartTime(t *testing.T) {
	if *startRounds == 0 {
		t.Skip("run it with make bench-start")
	}

	w := newSuite(t, clusterOptions{name: clusterName, reuse: os.Getenv("E2E_REUSE") == "1"})
	must(t, w.cluster.Install(t.Context(), operatorNamespace, w.image))

	var starts, resets, limits []startTimes
	for range *startRounds {
		n := w.network("quickstart")
		starts = append(starts, n.timeStart(t, "start", func() { n.applySample(t) }))
		resets = append(resets, n.timeStart(t, "reset", func() { n.requestReset(t, func(*v1alpha1.PosNetworkSpec) {}) }))
		n.delete(t)
		w.awaitNoVolumes(t)

		limits = append(limits, w.timePlainStart(t))
		w.awaitNoVolumes(t)
	}

	table := tabwriter.NewWriter(t.Output(), 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "median\tlimit\tstart\treset")
	for _, stage := range stages {
		fmt.Fprintf(table, "%s\t%.1f s\t%.1f s\t%.1f s\n", stage, median(limits, stage), median(starts, stage), median(resets, stage))
	}
	must(t, table.Flush())

	t.Logf("measured: a start takes %.2f times the limit (goal 1.3), and a reset %.2f times a start (goal 1.5)",
		median(starts, stageReady)/median(limits, stagePodsReady), median(resets, stageReady)/median(starts, stageReady))
}

func median(runs []startTimes, stage string) (seconds float64) {
	var all []time.Duration
	for _, times := range runs {
		all = append(all, times[stage])
	}
	slices.Sort(all)

	return (all[(len(all)-1)/2] + all[len(all)/2]).Seconds() / 2
}

func (n *network) timeStart(t *testing.T, name string, begin func()) startTimes {
	began := time.Now()
	times := n.timeStages(t, begin, stagePodsReady, stageReady)
	t.Logf("%s: %v", name, times)

	for _, v := range n.awaitHeight(t, 3).Status.ValidatorStatuses {
		if v.Missed > 0 {
			t.Errorf("%s has missed %d proposals", v.Name, v.Missed)
		}
	}
	n.checkWarnings(t, began)

	return times
}

// The program waits for its input, and the pod is ready as soon as it runs.
const plainValidator = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %[1]s}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: %[1]s}
spec:
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: data, persistentVolumeClaim: {claimName: %[1]s}}]
      containers:
        - name: idle
          image: %[2]s
          command: [/usr/local/bin/posnet, up, --filename=-]
          stdin: true
          resources: {requests: {cpu: 25m, memory: 64Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
`

func (w *suite) timePlainStart(t *testing.T) startTimes {
	times := w.timeStages(t, func() {
		for i := range startPods {
			for object := range strings.SplitSeq(fmt.Sprintf(plainValidator, fmt.Sprint("plain-", i), w.image), "---") {
				w.network("plain").apply(t, object)
			}
		}
	}, stagePodsReady)
	t.Logf("limit: %v", times)

	for _, kind := range []client.Object{&appsv1.StatefulSet{}, &corev1.PersistentVolumeClaim{}} {
		must(t, w.kube.DeleteAllOf(t.Context(), kind, client.InNamespace(w.namespace)))
	}
	return times
}

// awaitNoVolumes keeps the provisioner's cleanup out of the next measurement.
func (w *suite) awaitNoVolumes(t *testing.T) {
	await.NoError(t, "all volumes are deleted", func() error {
		var list corev1.PersistentVolumeList
		must(t, w.kube.List(t.Context(), &list))
		if len(list.Items) > 0 {
			return fmt.Errorf("%d remain", len(list.Items))
		}
		return nil
	})
}

// timeStages watches the namespace from an action until some stages. The times in the objects have only seconds.
func (w *suite) timeStages(t *testing.T, begin func(), last ...string) startTimes {
	ctx := withTimeout(t, testTimeout)
	var old corev1.PodList
	must(t, w.kube.List(ctx, &old, client.InNamespace(w.namespace)))

	pods, err := w.kube.Watch(ctx, &corev1.PodList{}, client.InNamespace(w.namespace))
	must(t, err)
	defer pods.Stop()
	networks, err := w.kube.Watch(ctx, &v1alpha1.PosNetworkList{}, client.InNamespace(w.namespace))
	must(t, err)
	defer networks.Stop()

	clock := stageClock{began: time.Now(), isReset: len(old.Items) > 0, times: startTimes{}, reached: map[string]sets.Set[types.UID]{}}
	for begin(); !sets.KeySet(clock.times).HasAll(last...); {
		select {
		case e := <-pods.ResultChan():
			if pod, ok := e.Object.(*corev1.Pod); ok && !slices.ContainsFunc(old.Items, func(p corev1.Pod) bool { return p.UID == pod.UID }) {
				clock.observePod(pod)
			}
		case e := <-networks.ResultChan():
			if n, ok := e.Object.(*v1alpha1.PosNetwork); ok {
				clock.observeNetwork(n)
			}
		case <-ctx.Done():
			t.Fatalf("the start has only reached %v", clock.times)
		}
	}
	return clock.times
}

type stageClock struct {
	began   time.Time
	isReset bool
	times   startTimes
	reached map[string]sets.Set[types.UID] // the pods, by stage
}

func (c stageClock) observePod(pod *corev1.Pod) {
	for stage, isReached := range map[string]bool{
		stageCreated: true, stageScheduled: pod.Spec.NodeName != "",
		stageRunning: pod.Status.Phase == corev1.PodRunning, stagePodsReady: isPodReady(pod),
	} {
		if isReached {
			c.reached[stage] = c.reached[stage].Union(sets.New(pod.UID))
		}
		c.note(stage, len(c.reached[stage]) == startPods)
	}
}

func (c stageClock) observeNetwork(n *v1alpha1.PosNetwork) {
	isNewChain := n.Status.ObservedGeneration == n.Generation && (n.Status.Reset != nil) == c.isReset

	c.note(stageStatus, isNewChain)
	c.note(stageReady, isNewChain && meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady))
}

func (c stageClock) note(stage string, isReached bool) {
	if _, wasReached := c.times[stage]; isReached && !wasReached {
		c.times[stage] = time.Since(c.began).Round(10 * time.Millisecond)
	}
}
