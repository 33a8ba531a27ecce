package cluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

// replacePlan is one reading of the cluster, and the replacements that follow from it.
type replacePlan struct {
	network *v1alpha1.PosNetwork
	pods    map[string]*corev1.Pod
	hosts   map[string]*hostWatch // of the selected nodes

	steps   [][]converge.Replacement
	skipped []error // why selected nodes cannot be replaced
}

func namesOf(steps ...[]converge.Replacement) (names []string) {
	for _, r := range slices.Concat(steps...) {
		names = append(names, r.Name())
	}
	return names
}

// podHost returns the host of a node's pod; empty: there is no pod, or it is not scheduled.
func (p *replacePlan) podHost(name string) string {
	if pod := p.pods[name]; pod != nil {
		return pod.Spec.NodeName
	}
	return ""
}

func (p *replacePlan) hostsOf(name string) []string {
	r, _ := converge.NewReplacement(p.network, name)
	return r.Hosts(p.podHost(name))
}

// selectNodes returns the named nodes if they exist. Without names, it returns the nodes of a host.
func (p *replacePlan) selectNodes(names []string, host string) ([]string, error) {
	var all []string
	for _, v := range p.network.Status.ValidatorStatuses {
		all = append(all, v.Name)
	}
	if len(names) == 0 {
		return slices.DeleteFunc(all, func(name string) bool { return !slices.Contains(p.hostsOf(name), host) }), nil
	}

	for _, name := range names {
		if !slices.Contains(all, name) {
			return nil, usage.Errorf("network %s has no validator %.80q: must be one of %s", p.network.Name, name, strings.Join(all, ", "))
		}
	}
	return names, nil
}

// hasLostPod reports whether the pod of a node shows that its host is lost.
func (p *replacePlan) hasLostPod(name string) bool {
	now := time.Now()
	if heartbeat := p.network.Status.LastHeartbeatTime; heartbeat != nil {
		now = heartbeat.Time // the local clock can be wrong
	}

	pod := p.pods[name]
	return p.podHost(name) != "" && (conditions.IsNodeLost(pod) || converge.IsDeletionOverdue(pod.DeletionTimestamp, now))
}

// order sets the steps for the selected nodes.
func (p *replacePlan) order(selected []string) {
	var names []string
	for _, name := range selected {
		r, _ := converge.NewReplacement(p.network, name)
		if err := r.Check(); err != nil {
			p.skipped = append(p.skipped, fmt.Errorf("not replaced: %w", err))
		} else {
			names = append(names, name)
		}
	}

	var down []string
	for _, v := range p.network.Status.ValidatorStatuses {
		host := p.hosts[p.podHost(v.Name)]
		isOnLostHost := host != nil && host.state == converge.HostLost
		if isOnLostHost || freshness.IsDown(p.pods[v.Name]) {
			down = append(down, v.Name)
		}
	}

	p.steps = converge.ReplacementSteps(p.network, names, down)
}

// risks returns the known reasons why a validator could sign votes that conflict with earlier ones.
func (p *replacePlan) risks(trustsStatus bool) (risks []string) {
	states := map[string]converge.HostState{}
	for name, host := range p.hosts {
		states[name] = host.state
		if host.isPending { // no reason to refuse yet
			states[name] = converge.HostAlive
		}
	}

	for _, r := range slices.Concat(p.steps...) {
		risks = append(risks, r.HostRisk(p.podHost(r.Name()), states))
		if trustsStatus {
			risks = append(risks, r.Risk())
		}
	}
	return slices.DeleteFunc(risks, func(risk string) bool { return risk == "" })
}

// lateVoter returns a validator whose vote may end the only risks of the plan; empty: there is none.
func (p *replacePlan) lateVoter() string {
	if len(p.skipped) > 0 || len(p.risks(false)) > 0 {
		return ""
	}

	for _, r := range slices.Concat(p.steps...) {
		if name := r.LateVoter(); name != "" && r.Risk() != "" {
			return name
		}
	}
	return ""
}

// checkHost returns why the nodes of a host must not be replaced, even if the user accepts risks.
func (p *replacePlan) checkHost(name string) error {
	host := p.hosts[name]
	if len(p.steps) == 0 {
		if host.exists {
			return nil
		}
		return usage.Errorf("network %s has no node on host %s: kubectl posnet status %[1]s lists the hosts", p.network.Name, name)
	}

	for _, step := range p.steps {
		if !step[0].LeavesCopy() {
			return fmt.Errorf("not replaced: the last copy of the chain may be on the volume of %s: start another node that has the chain",
				strings.Join(namesOf(step), " or "))
		}
	}

	if host.acceptsPods && !host.isPending && host.state != converge.HostLost {
		return fmt.Errorf("not replaced: node %s could get the new pods: run kubectl cordon %[1]s", name)
	}
	return nil
}

// findHost returns the first host of the plan for which a condition holds; empty: there is none.
func (p *replacePlan) findHost(holds func(*hostWatch) bool) string {
	for _, name := range namesOf(p.steps...) {
		for _, host := range p.hostsOf(name) {
			if holds(p.hosts[host]) {
				return host
			}
		}
	}
	return ""
}

// archives returns the nodes of the first step that keep all blocks.
func (p *replacePlan) archives() (names []string) {
	spec := p.network.Spec
	if spec.Storage.KeepBlocks == nil {
		spec.Storage.KeepBlocks = new(int64(1)) // the default prunes
	}

	for _, v := range topology.Validators(&spec) {
		if v.KeepBlocks == 0 && slices.Contains(namesOf(p.steps[0]), v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}
