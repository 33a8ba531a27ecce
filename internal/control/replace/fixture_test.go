package replace_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/internal/control/replace"
)

var start = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

func second(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }

// A change makes a reading differ from that of a healthy cluster.
type change func(*replace.Reading)

// readAt returns a reading of four validators with equal stakes. alice runs on h1, bob on h2, carol on h3 and dave
// on h4. The operator and the kubelets have just sent heartbeats.
func readAt(now time.Time, changes ...change) replace.Reading {
	r := replace.Reading{
		Start: now, PodsTime: now, Network: &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "net"}},
		Pods: map[string]*corev1.Pod{}, Hosts: map[string]replace.Host{},
	}
	r.Network.Status.Height = 10
	r.Network.Status.LastHeartbeatTime = &metav1.Time{Time: now}

	for i, name := range []string{"alice", "bob", "carol", "dave"} {
		host := fmt.Sprint("h", i+1)
		r.Network.Spec.Validators = append(r.Network.Spec.Validators, v1alpha1.Validator{Name: name, Stake: 1})
		r.Network.Status.ValidatorStatuses = append(r.Network.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: name, Host: host, Stake: 1, EffectiveStake: 1, Height: 10, ExecutedFrom: 1, Online: true, Voting: true,
		})
		r.Pods[name] = oldPod(host)
		r.Hosts[host] = replace.Host{
			Node:  nodeWith(corev1.NodeReady, corev1.ConditionTrue),
			Lease: replace.Lease{RenewTime: now.String(), RequestTime: now, ResponseTime: now},
		}
	}

	for _, c := range changes {
		c(&r)
	}
	return r
}

func oldPod(host string) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "old"}, Spec: corev1.PodSpec{NodeName: host}}
	p.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodReady, Status: corev1.ConditionTrue}, {Type: corev1.ContainersReady, Status: corev1.ConditionTrue},
	}
	return p
}

// markLost does what Kubernetes does to the pods of a host that does not respond.
func markLost(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionFalse }

func nodeWith(condition corev1.NodeConditionType, status corev1.ConditionStatus) *corev1.Node {
	return &corev1.Node{Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: condition, Status: status}}}}
}

func all(changes ...change) change {
	return func(r *replace.Reading) {
		for _, c := range changes {
			c(r)
		}
	}
}

// during applies a change from one second up to, but not including, another.
func during(from, to int, c change) change {
	return func(r *replace.Reading) {
		if !r.Start.Before(second(from)) && r.Start.Before(second(to)) {
			c(r)
		}
	}
}

func healthy(*replace.Reading)            {}
func operatorIsOld(r *replace.Reading)    { r.Network.Status.LastHeartbeatTime = nil }
func operatorIsSilent(r *replace.Reading) { r.Network.Status.LastHeartbeatTime.Time = start }
func statusIsStale(r *replace.Reading)    { r.Stale = freshness.StaleError{"net": "it is old"} }

func editStatus(name string, edit func(*v1alpha1.ValidatorStatus)) change {
	return func(r *replace.Reading) {
		statuses := r.Network.Status.ValidatorStatuses
		edit(&statuses[slices.IndexFunc(statuses, func(v v1alpha1.ValidatorStatus) bool { return v.Name == name })])
	}
}

func isLate(name string) change {
	return editStatus(name, func(v *v1alpha1.ValidatorStatus) { v.Voting = false })
}

func isOffline(name string) change {
	return editStatus(name, func(v *v1alpha1.ValidatorStatus) { v.Online, v.Voting = false, false })
}

// isMoving is the status until the first poll that misses the node.
func isMoving(name string) change {
	return editStatus(name, func(v *v1alpha1.ValidatorStatus) { v.Moving = true })
}

func isBanned(name string) change {
	return editStatus(name, func(v *v1alpha1.ValidatorStatus) { v.Staking.State = v1alpha1.ValidatorBanned })
}

func runsOn(name, host string) change {
	return all(
		editStatus(name, func(v *v1alpha1.ValidatorStatus) { v.Host = host }),
		func(r *replace.Reading) { r.Pods[name].Spec.NodeName = host },
	)
}

func podIsGone(name string) change { return func(r *replace.Reading) { delete(r.Pods, name) } }
func podIsLost(name string) change { return func(r *replace.Reading) { markLost(r.Pods[name]) } }

func podIsDueAt(name string, deadline time.Time) change {
	return func(r *replace.Reading) { r.Pods[name].DeletionTimestamp = &metav1.Time{Time: deadline} }
}

func editHost(name string, edit func(*replace.Host)) change {
	return func(r *replace.Reading) {
		h := r.Hosts[name]
		edit(&h)
		r.Hosts[name] = h
	}
}

// These change the host of dave.
var (
	hostIsCordoned   = editHost("h4", func(h *replace.Host) { h.Node.Spec.Unschedulable = true })
	hostIsDisrupted  = editHost("h4", func(h *replace.Host) { h.Node.Spec.Taints = []corev1.Taint{{Key: "karpenter.sh/disrupted"}} })
	hostIsLost       = editHost("h4", func(h *replace.Host) { h.Node.Status.Conditions[0].Status = corev1.ConditionUnknown })
	hostIsDeleted    = editHost("h4", func(h *replace.Host) { *h = replace.Host{IsMissing: true} })
	hostIsUnreadable = editHost("h4", func(h *replace.Host) { *h = replace.Host{} })
	leaseIsFrozen    = editHost("h4", func(h *replace.Host) { h.Lease.RenewTime = "frozen" })
	leaseIsSlow      = editHost("h4", func(h *replace.Host) { h.Lease.ResponseTime = h.Lease.RequestTime.Add(10 * time.Second) })
)

// outcome is how a guard has ended.
type outcome struct {
	seconds int
	awaited string        // in the reading before the last
	plan    *replace.Plan // nil after a refusal
	err     error
}

func (o outcome) String() string {
	switch {
	case o.err != nil:
		return o.err.Error()
	case o.plan.IsEmpty():
		return "replace nothing"
	}
	return fmt.Sprintf("replace %v, then %v, skip %d", o.plan.Next(), o.plan.Remaining(), len(o.plan.Skipped()))
}

// runGuard acts as a driver that reads the cluster once per second.
func runGuard(t *testing.T, request replace.Request, cluster change) (o outcome) {
	t.Helper()

	request.RiskHint = "Accept the risk"
	g := replace.NewGuard(request, start)

	for ; o.seconds < 600; o.seconds++ {
		r := readAt(second(o.seconds), cluster)

		names, _ := g.HostsToRead(r) // Decide returns the same error
		hosts := map[string]replace.Host{}
		for _, name := range names {
			hosts[name] = r.Hosts[name]
		}
		r.Hosts = hosts

		decision, err := g.Decide(r)
		switch {
		case err != nil && decision.Action == replace.Wait:
			o.err = err
			return o
		case err == nil && decision.Action == replace.Proceed:
			o.plan = g.Plan()
			return o
		case decision.Action != replace.Wait || strings.TrimSpace(decision.Awaited) == "":
			t.Fatalf("invalid decision %+v with error %v", decision, err)
		}
		o.awaited = decision.Awaited
	}

	t.Fatalf("the guard does not end: %s", o.awaited)
	return o
}

var (
	dave       = replace.Request{Names: []string{"dave"}}
	daveAtRisk = replace.Request{Names: []string{"dave"}, AcceptRisk: true}
	h4         = replace.Request{Host: "h4"}
	h4AtRisk   = replace.Request{Host: "h4", AcceptRisk: true}
)
