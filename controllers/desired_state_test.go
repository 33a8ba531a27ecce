package controllers

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestBudgetWithSuspendedVoting(t *testing.T) {
	// A node v(otes), is s(uspended) but ready, is u(nready), or is a f(ull node).
	for states, want := range map[string]int{"vvvvvvv": 2, "svvvvvv": 1, "sssvvvv": 0, "uvvvvvv": 2, "fvvvv": 1} {
		s := &observedState{cluster: &clusterState{Pods: map[string]*corev1.Pod{}}, nodes: &nodemonitor.Snapshot{}}
		s.network = &v1alpha1.PosNetwork{}
		var nodes []topology.Node
		for i, state := range states {
			n := topology.Node{Name: fmt.Sprint("node-", i)}
			if state != 'f' {
				n.Stake = 1
			}
			nodes = append(nodes, n)

			pod := &corev1.Pod{}
			if state != 'u' {
				pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
			}
			s.cluster.Pods[n.Name] = pod

			polled := conditions.Node{Name: n.Name, Status: &message.Status{Voting: state == 'v'}}
			s.nodes.Nodes = append(s.nodes.Nodes, nodemonitor.Node{Node: polled})
		}

		if got := s.disruptionBudget(nodes).MaxUnavailable; got != want {
			t.Errorf("%s: %d pods may be unavailable, want %d", states, got, want)
		}
	}
}
