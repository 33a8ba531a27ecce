package health

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestOnlineAndServing(t *testing.T) {
	type input struct {
		polled nodemonitor.Node
		pod    *corev1.Pod
	}

	for name, tt := range map[string]struct {
		change                func(*input)
		isCaughtUp, isServing bool
	}{
		"healthy":                  {func(*input) {}, true, true},
		"not caught up":            {func(in *input) { in.polled.IsCaughtUp = false }, false, true},
		"a poll of another name":   {func(in *input) { in.polled.Name = "b" }, false, true},
		"a poll of another key":    {func(in *input) { in.polled.Key[0]++ }, false, true},
		"a poll of an earlier pod": {func(in *input) { in.polled.Pod = "earlier" }, false, true},
		"not ready":                {func(in *input) { in.pod.Status.Conditions[0].Status = corev1.ConditionFalse }, true, false},
		"being deleted":            {func(in *input) { in.pod.DeletionTimestamp = &metav1.Time{Time: now} }, false, false},
		"no pod":                   {func(in *input) { in.pod = nil }, false, false},
	} {
		in := input{nodemonitor.Node{Node: conditions.Node{Name: "a"}, Pod: "pod", IsCaughtUp: true}, &corev1.Pod{}}
		in.pod.UID = "pod"
		in.pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}

		tt.change(&in)
		isCaughtUp := IsCaughtUp(&nodemonitor.Snapshot{Nodes: []nodemonitor.Node{in.polled}}, topology.Node{Name: "a"}, in.pod)
		if isServing := IsServing(in.pod); isCaughtUp != tt.isCaughtUp || isServing != tt.isServing {
			t.Errorf("%s: caught up %t, serving %t", name, isCaughtUp, isServing)
		}
	}
}
