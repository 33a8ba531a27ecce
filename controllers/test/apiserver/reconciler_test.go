package apiserver

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// The tests of this file are the reconciler's part of the first tier, which has no controller that creates pods.

func TestObjectsAloneAreNotReady(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)

	r.apply("alpha", fourValidators+"  staking: {}\n")
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave"))
	r.awaitEvent("alpha", "Normal Created: created with 4 validators and genesis ")

	n := r.await("alpha", "the status lists the validators", func(n *v1alpha1.PosNetwork) bool {
		return len(n.Status.ValidatorStatuses) == 4
	})
	if isReady(n) || n.Status.ReadyValidators != 0 || n.Status.OnlineStake != 0 {
		t.Errorf("no node runs, but the status is %s", formatStatus(n))
	}
	if set := r.statefulSet("alpha", "bob"); !metav1.IsControlledBy(set, n) || set.Spec.Template.Spec.Containers[0].Image != image {
		t.Errorf("the StatefulSet is %v", set)
	}
}

func TestNewOperatorRestoresTheSameNetwork(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	all := allObjects("alpha", "alice", "bob", "carol", "dave")
	identity := func() string {
		return fmt.Sprint(r.genesisOf("alpha").Network(), " ", r.statefulSet("alpha", "bob").Annotations[v1alpha1.AnnotationKey])
	}

	r.apply("alpha", fourValidators)
	r.awaitObjects("alpha", all)
	before := identity()

	r.stop()
	r.delete(&corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")})
	r.delete(&corev1.Service{ObjectMeta: r.objectMeta("alpha-api")})
	r.delete(&appsv1.StatefulSet{ObjectMeta: r.objectMeta("alpha-bob")})
	r.delete(&policyv1.PodDisruptionBudget{ObjectMeta: r.objectMeta("alpha")})
	r.startOperator()

	r.awaitObjects("alpha", all)
	if after := identity(); after != before {
		t.Errorf("the network id and the key of bob were %s, and are %s", before, after)
	}
}

func TestEditsReachTheObjects(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)

	r.apply("alpha", fourValidators)
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave"))

	r.apply("alpha", fourValidators+"  api: {service: {type: NodePort}}\n")
	await.NoError(t, "the Service is exposed", func() error {
		s := &corev1.Service{ObjectMeta: r.objectMeta("alpha-api")}
		if !r.exists(s) || s.Spec.Type != corev1.ServiceTypeNodePort {
			return fmt.Errorf("its type is %q", s.Spec.Type)
		}
		return nil
	})
}

func TestEachObstacleIsReportedUntilItEnds(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)

	foreign := &corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")}
	r.create(foreign)
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodPatch && strings.Contains(q.URL.Path, "/statefulsets/") {
			return http.StatusInternalServerError
		}
		return 0
	})

	r.apply("alpha", fourValidators+"  builder: {when: \"pool.size >=\"}\n")
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True InvalidSpec: spec.builder.when")
	if created := r.listObjects("alpha"); len(created) > 0 {
		t.Errorf("objects were created: %v", created)
	}

	r.apply("alpha", fourValidators)
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "False NameConflict: ConfigMap alpha-genesis")

	r.delete(foreign)
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "False APIServerError: apply StatefulSet alpha-")

	r.requests.setFailure(nil)
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave"))
}
