package preflight_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
)

func parse[T any](t *testing.T, text string) *T {
	t.Helper()

	o := new(T)
	if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), o); err != nil {
		t.Fatal(err)
	}
	return o
}

func reasonOf(err error) string {
	issue, _ := errors.AsType[conditions.Issue](err)
	return issue.Reason
}

// newChain returns a chain with one node, whose claim has a size, and whose container has resources.
func newChain(t *testing.T, size, containerResources string) preflight.Chain {
	t.Helper()

	pod := "containers: [{name: node, image: v1, command: [node], resources: {" + containerResources + "}}], volumes: [{name: keys}]"
	return preflight.Chain{
		Objects: []resources.Object{
			parse[corev1.PersistentVolumeClaim](t, "metadata: {name: data}, spec: {storageClassName: fast, resources: {requests: {storage: "+size+"}}}"),
			parse[corev1.Secret](t, "metadata: {name: keys, labels: {posnet.dev/validator: a}}"),
			parse[corev1.Secret](t, "metadata: {name: authority}"),
			parse[corev1.ConfigMap](t, "metadata: {name: genesis}"),
			parse[appsv1.StatefulSet](t, "spec: {template: {metadata: {labels: {posnet.dev/validator: a, team: blue}}, spec: {"+pod+"}}}"),
		},
		Pods: []*corev1.Pod{parse[corev1.Pod](t, "spec: {"+pod+"}")},
	}
}

func TestQuotas(t *testing.T) {
	old := newChain(t, "2Gi", "requests: {cpu: 1}, limits: {cpu: 2, memory: 1Gi}")
	larger := newChain(t, "3Gi", "requests: {cpu: 2}, limits: {cpu: 3, memory: 2Gi}")
	twice := preflight.Chain{Objects: append(newChain(t, "2Gi", "").Objects, old.Objects...), Pods: append(newChain(t, "2Gi", "").Pods, old.Pods...)}

	for full, exceeding := range map[string]preflight.Chain{
		"requests.storage: 5Gi": larger, "fast.storageclass.storage.k8s.io/requests.storage: 5Gi": larger,
		"cpu: 5": larger, "requests.cpu: 5": larger, "limits.cpu: 5": larger, "requests.memory: 5Gi": larger, "limits.memory: 5Gi": larger,
		"pods: 5": twice, "count/pods: 5": twice, "secrets: 5": twice, "count/secrets: 5": twice, "configmaps: 5": twice, "count/configmaps: 5": twice,
		"persistentvolumeclaims: 5": twice, "count/persistentvolumeclaims: 5": twice, "count/statefulsets.apps: 5": twice,
		"fast.storageclass.storage.k8s.io/persistentvolumeclaims: 5": twice,
	} {
		quota := parse[corev1.ResourceQuota](t, "status: {hard: {"+full+"}, used: {"+full+"}}")
		check := func(next preflight.Chain) string {
			return reasonOf(preflight.CheckQuotas([]corev1.ResourceQuota{*quota}, old, next))
		}

		if check(old) != "" || check(exceeding) != conditions.ReasonQuotaExceeded {
			t.Errorf("%s: the same chain gives %q, and a larger one %q", full, check(old), check(exceeding))
		}
		if quota.Spec.Scopes = []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeTerminating}; check(exceeding) != "" {
			t.Errorf("%s: a quota with a scope blocks", full)
		}
	}
}

func TestQuotasOfOthers(t *testing.T) {
	chain := newChain(t, "2Gi", "")
	ended := newChain(t, "2Gi", "")
	ended.Pods[0].Status.Phase = corev1.PodFailed

	for status, tt := range map[string]struct {
		old  preflight.Chain
		want string
	}{
		"hard: {services: 1}, used: {services: 2}": {chain, ""},
		"hard: {pods: 1}, used: {pods: 2}":         {chain, conditions.ReasonQuotaExceeded},
		"hard: {pods: 1}, used: {pods: 1}":         {ended, conditions.ReasonQuotaExceeded},
	} {
		quotas := []corev1.ResourceQuota{*parse[corev1.ResourceQuota](t, "status: {"+status+"}")}
		if got := reasonOf(preflight.CheckQuotas(quotas, tt.old, chain)); got != tt.want {
			t.Errorf("%s: got %q", status, got)
		}
	}
}

func TestMounts(t *testing.T) {
	const (
		claim = "volumes: [{persistentVolumeClaim: {claimName: data}}]"
		keys  = "volumes: [{secret: {secretName: keys}}]"
	)
	on := func(spec string) string { return "spec: {nodeName: host, " + spec + "}" }
	chain := newChain(t, "2Gi", "")

	for pod, blocks := range map[string]bool{
		on(claim): true, on(keys): true,
		on("volumes: [{projected: {sources: [{configMap: {}}, {secret: {name: keys}}]}}]"): true,
		on("initContainers: [{envFrom: [{configMapRef: {}}, {secretRef: {name: keys}}]}]"): true,
		on("containers: [{env: [{name: A}, {valueFrom: {secretKeyRef: {name: keys}}}]}]"):  true,
		on(claim) + ", status: {phase: Succeeded}":                                         true,
		on(keys) + ", status: {phase: Succeeded}":                                          false,
		on(claim) + `, metadata: {deletionTimestamp: "2026-01-02T03:04:05Z"}`:              false,
		"spec: {" + claim + "}": false,
		on("volumes: [{secret: {secretName: authority}}, {configMap: {name: genesis}}]"):          false,
		on("volumes: [{secret: {secretName: data}}, {persistentVolumeClaim: {claimName: keys}}]"): false,
	} {
		if err := preflight.CheckMounts(parse[corev1.Pod](t, pod), chain, chain); (err != nil) != blocks {
			t.Errorf("%s: got %v", pod, err)
		}
	}

	if err := preflight.CheckMounts(parse[corev1.Pod](t, on(keys)), chain, preflight.Chain{}); err != nil {
		t.Errorf("the keys of a former validator: %v", err)
	}
}

// States of a container.
const (
	running     = "state: {running: {}}"
	pulling     = "state: {waiting: {reason: ContainerCreating}}"
	pullFailed  = "state: {waiting: {reason: ImagePullBackOff}}"
	lacksBinary = "state: {terminated: {reason: StartError, exitCode: 128}}"
)

func statusWith(container string) string {
	return "containerStatuses: [{name: node, " + container + "}]"
}

func withSidecar(sidecar, node string) string {
	return "containerStatuses: [{name: proxy, " + sidecar + "}, {name: node, " + node + "}]"
}

func TestTrialJobs(t *testing.T) {
	next := newChain(t, "2Gi", "")
	next.Objects = append(next.Objects, next.Objects...)
	n := &v1alpha1.PosNetwork{}
	n.Name = "alpha"

	for container, isKnown := range map[string]bool{
		running: true, "lastState: {terminated: {exitCode: 1}}": true, pulling: false, pullFailed: false, lacksBinary: false,
	} {
		old := newChain(t, "2Gi", "")
		old.Pods[0].Status = *parse[corev1.PodStatus](t, statusWith(container))
		old.Pods[0].Spec.Containers = append([]corev1.Container{{Name: "proxy", Image: "proxy"}}, old.Pods[0].Spec.Containers...)
		old.Pods[0].Status.ContainerStatuses = append(old.Pods[0].Status.ContainerStatuses, *parse[corev1.ContainerStatus](t, running))

		if jobs := preflight.TrialJobs(n, old, next); len(jobs) != 1 || preflight.IsGated(jobs[0]) != isKnown {
			t.Errorf("%s: got the Jobs %+v", container, jobs)
		} else if hasKeys := len(jobs[0].Spec.Template.Spec.Volumes) > 0; hasKeys != isKnown {
			t.Errorf("%s: only a pod that never runs has the volumes, but got %+v", container, jobs[0])
		}
	}

	stopped := preflight.Chain{Objects: next.Objects}
	pod := preflight.TrialJobs(n, stopped, next)[0].Spec.Template
	if len(pod.Spec.Volumes) > 0 || pod.Labels[v1alpha1.LabelValidator] != "" || pod.Labels["team"] != "blue" {
		t.Errorf("the pod of a trial is %+v", pod)
	}

	n.Spec.Hibernate = true
	if same, other := preflight.TrialJobs(n, stopped, next), preflight.TrialJobs(n, preflight.Chain{}, next); len(same) != 0 || len(other) != 1 {
		t.Errorf("a suspended network gets %d Jobs for its image, and %d for another", len(same), len(other))
	}
}

func TestRewrittenImageIsKnownByItsTemplate(t *testing.T) {
	for name, tt := range map[string]struct {
		container, status string
		isKnown           bool
	}{
		"the pod has the template":   {running, "observedGeneration: 2, updateRevision: first", true},
		"it has not started":         {pulling, "observedGeneration: 2, updateRevision: first", false},
		"it has an earlier template": {running, "observedGeneration: 2, updateRevision: second", false},
		"the status is outdated":     {running, "observedGeneration: 1, updateRevision: first", false},
	} {
		old := newChain(t, "2Gi", "")
		set, pod := old.Objects[len(old.Objects)-1].(*appsv1.StatefulSet), old.Pods[0]
		set.Generation = 2
		set.Status = *parse[appsv1.StatefulSetStatus](t, tt.status)
		pod.Labels = map[string]string{appsv1.ControllerRevisionHashLabelKey: "first"}
		pod.Spec.Containers[0].Image = "mirror.example/v1"
		pod.Status = *parse[corev1.PodStatus](t, statusWith(tt.container))

		if job := preflight.TrialJobs(&v1alpha1.PosNetwork{}, old, newChain(t, "2Gi", ""))[0]; preflight.IsGated(job) != tt.isKnown {
			t.Errorf("%s: got %+v", name, job)
		}
	}
}

func observeWithoutPod(trial *preflight.Trial, rejection string, now time.Time) {
	if rejection == "" {
		trial.ObserveSilence("job", now)
	} else {
		trial.ObserveRejection("job", rejection, now)
	}
}

func TestTrial(t *testing.T) {
	const unschedulable = "conditions: [{type: PodScheduled, status: 'False'}]"

	// An observation is the status of a pod, or "!" and why there is none.
	for _, tt := range []struct {
		observations []string
		waited       time.Duration
		want         string
	}{
		{[]string{"!"}, time.Minute, "waits"},
		{[]string{statusWith(pulling)}, time.Minute, "waits"},
		{[]string{statusWith(pulling)}, time.Hour, conditions.ReasonResetBlocked},
		{[]string{statusWith(pulling), statusWith(running)}, time.Hour, "proceeds"},
		{[]string{unschedulable}, time.Minute, "waits"},
		{[]string{unschedulable}, time.Hour, conditions.ReasonResetBlocked},
		{[]string{"!"}, time.Hour, conditions.ReasonResetBlocked},
		{[]string{statusWith(running), "!"}, 0, "proceeds"},
		{[]string{statusWith("state: {terminated: {reason: Error, exitCode: 2}}")}, 0, "proceeds"},
		{[]string{statusWith("state: {terminated: {reason: ContainerStatusUnknown, exitCode: 137}}")}, 0, "waits"},
		{[]string{statusWith(pullFailed)}, time.Hour, conditions.ReasonImageUnavailable},
		{[]string{statusWith(pullFailed), "!" + missingAccount}, time.Hour, conditions.ReasonImageUnavailable},
		{[]string{statusWith(pullFailed), statusWith(running)}, 0, "proceeds"},
		{[]string{statusWith(lacksBinary)}, 0, conditions.ReasonCannotStart},
		{[]string{statusWith("state: {terminated: {exitCode: 255, message: 'exec node: exec format error'}}")}, 0, conditions.ReasonCannotStart},
		{[]string{statusWith(running), "!" + policy, "!" + noMorePods}, 0, "proceeds"},
		{[]string{"!pods is forbidden: failed quota: small: must specify limits.cpu"}, 0, conditions.ReasonObjectRejected},
		{[]string{statusWith("state: {waiting: {reason: CreateContainerError}}")}, time.Hour, conditions.ReasonCannotStart},
		{[]string{"!a webhook denied the request"}, time.Hour, conditions.ReasonObjectRejected},
		{[]string{"!a webhook denied the request", "!"}, time.Hour, conditions.ReasonObjectRejected},
		{[]string{"!a webhook denied the request", "!" + missingAccount}, 0, conditions.ReasonObjectRejected},
		{[]string{withSidecar(running, pullFailed)}, time.Hour, conditions.ReasonImageUnavailable},
		{[]string{withSidecar(running, pulling)}, time.Minute, "waits"},
		{[]string{withSidecar(pullFailed, pulling)}, time.Minute, "waits"},
		{[]string{withSidecar(pullFailed, pulling)}, time.Hour, conditions.ReasonResetBlocked},
		{[]string{withSidecar(lacksBinary, running)}, 0, "proceeds"},
		{[]string{withSidecar("state: {waiting: {reason: CrashLoopBackOff}}", pullFailed)}, 0, conditions.ReasonImageUnavailable},
		{[]string{"initContainerStatuses: [{name: proxy, " + pullFailed + "}], " + statusWith(pulling)}, time.Minute, "waits"},
	} {
		trial := preflight.Trial{Since: time.Unix(1e9, 0)}
		for _, o := range tt.observations {
			if rejection, hasNoPod := strings.CutPrefix(o, "!"); hasNoPod {
				observeWithoutPod(&trial, rejection, trial.Since.Add(tt.waited))
			} else {
				trial.ObservePod(parse[corev1.Pod](t, "spec: {containers: [{name: proxy}, {name: node}]}, status: {"+o+"}"), trial.Since.Add(tt.waited))
			}
		}

		isOver, err := trial.Result()
		got := map[bool]string{false: "waits", true: "proceeds"}[isOver]
		if err != nil {
			got = reasonOf(err)
		}
		if got != tt.want {
			t.Errorf("%q after %v: got %s, want %s", tt.observations, tt.waited, got, tt.want)
		}
	}
}

func TestQuotaAfterOneWithAScope(t *testing.T) {
	quotas := []corev1.ResourceQuota{
		*parse[corev1.ResourceQuota](t, "spec: {scopes: [Terminating]}"),
		*parse[corev1.ResourceQuota](t, "status: {hard: {pods: 0}}"),
	}

	if err := preflight.CheckQuotas(quotas, preflight.Chain{}, newChain(t, "2Gi", "")); reasonOf(err) != conditions.ReasonQuotaExceeded {
		t.Errorf("got %v", err)
	}
}
