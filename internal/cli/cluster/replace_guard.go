package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

const (
	// confirmationTimeout is how long a replacement waits for a status that allows it. A busy operator can miss a heartbeat.
	confirmationTimeout = converge.MaxHeartbeatAge
	// takeoverTimeout replaces confirmationTimeout if the operator may have been on the lost host. Kubernetes notices the
	// loss within a minute, and then starts another operator.
	takeoverTimeout = 3 * time.Minute
)

// replaceGuard reads the cluster until a replacement is either allowed or refused. It changes nothing.
type replaceGuard struct {
	*replacer
	names []string // empty: the nodes of the host
	start time.Time

	first *v1alpha1.PosNetwork // at the first reading
	plan  *replacePlan         // of the last reading
	stale freshness.StaleError // of the last reading
}

// awaitPlan returns a plan whose first step may begin now.
func (r *replacer) awaitPlan(ctx context.Context, names []string) (*replacePlan, error) {
	g := &replaceGuard{replacer: r, names: names, start: time.Now(), plan: &replacePlan{}}

	last := "reading the network"
	for ; ctx.Err() == nil; pause.For(ctx, pollInterval) {
		awaited, err := g.decide(ctx)
		switch {
		case ctx.Err() != nil:
		case err != nil || awaited == "":
			return g.plan, err
		case awaited != last:
			last = awaited
			r.progress(awaited)
		}
	}

	return nil, usage.Unknown(fmt.Errorf("not replaced: %s: %w", last, ctx.Err()))
}

// decide returns what the decision waits for; empty: the plan is allowed.
func (g *replaceGuard) decide(ctx context.Context) (awaited string, err error) {
	waited := time.Since(g.start) // a slow reading does not count
	if err := g.read(ctx); err != nil {
		return "", err
	}

	pendingHost := g.plan.findHost(func(h *hostWatch) bool { return h.isPending })

	// On a slow host, a single status can leave out a validator that votes.
	mayAvoidRisk := !g.acceptRisk && len(g.stale) == 0 && (waited <= confirmationTimeout || pendingHost != "")
	if name := g.plan.lateVoter(); mayAvoidRisk && name != "" {
		return "waiting until " + name + " votes", nil
	}
	if err := g.findRefusal(); err != nil {
		return "", err
	}

	// With --host, the state of the host also decides the order.
	needsHosts := !g.acceptRisk || g.host != ""
	isOverdue := waited > g.statusTimeout() && pendingHost == ""
	n := g.plan.network

	switch {
	case len(g.stale) > 0 && isOverdue:
		return "", fmt.Errorf("not replaced: %w", staleError{g.stale})
	case len(g.stale) > 0:
		return g.stale.Error(), nil
	case freshness.AwaitsHeartbeat(g.first, n) && isOverdue:
		return "", fmt.Errorf("not replaced: %w", staleError{freshness.StaleError{n.Name: freshness.DescribeHeartbeat(n)}})
	case freshness.AwaitsHeartbeat(g.first, n):
		return "waiting for a heartbeat of the operator", nil
	case needsHosts && pendingHost != "":
		return "waiting for a heartbeat of node " + pendingHost, nil
	}
	return "", nil
}

func (g *replaceGuard) statusTimeout() time.Duration {
	mayBeLost := func(h *hostWatch) bool { return h.state != converge.HostAlive }
	if g.acceptRisk && g.plan.findHost(mayBeLost) != "" {
		return takeoverTimeout
	}
	return confirmationTimeout
}

// findRefusal returns an error as soon as waiting cannot change the answer.
func (g *replaceGuard) findRefusal() error {
	p := g.plan
	trustsStatus := len(g.stale) == 0

	// A banned validator must not prevent the repair of the others on its host.
	maySkip := g.host != "" && len(p.steps) > 0
	if trustsStatus && len(p.skipped) > 0 && !maySkip {
		return p.skipped[0]
	}

	if trustsStatus && g.host != "" {
		if err := p.checkHost(g.host); err != nil {
			return err
		}
	}

	if risks := p.risks(trustsStatus); len(risks) > 0 && !g.acceptRisk {
		if host := p.findHost(func(h *hostWatch) bool { return h.isPending }); host != "" {
			risks = append(risks, "if node "+host+" does not respond, shut it down first")
		}
		return fmt.Errorf("not replaced: %s. %s", strings.Join(risks, "; "), g.riskHint)
	}
	return nil
}

// read makes a new plan.
func (g *replaceGuard) read(ctx context.Context) (err error) {
	p := &replacePlan{hosts: map[string]*hostWatch{}}
	if p.network, err = g.cluster.getNetwork(ctx); err != nil {
		return err
	}
	if g.first == nil {
		g.first = p.network
	}

	pods, err := g.cluster.listPods(ctx)
	if err != nil {
		return err
	}
	p.pods = podsByValidator(pods, p.network.Name)
	g.stale = g.cluster.statuses.Observe(time.Now(), func(string) (map[string]*corev1.Pod, bool) { return p.pods, true }, *p.network)

	if err := g.addClaimHosts(ctx, p); err != nil {
		return err
	}

	selected, err := p.selectNodes(g.names, g.host)
	if err != nil {
		return err
	}
	if err := g.watchHosts(ctx, p, selected); err != nil {
		return err
	}

	p.order(selected)
	g.plan = p
	return nil
}

// addClaimHosts completes the status of an operator up to 0.3.0, which lacks the hosts. A node without a scheduled pod
// gets the host for which its volume was made.
func (g *replaceGuard) addClaimHosts(ctx context.Context, p *replacePlan) error {
	for i, v := range p.network.Status.ValidatorStatuses {
		if len(p.hostsOf(v.Name)) > 0 {
			continue
		}

		host, err := g.cluster.output(ctx, "get", "persistentvolumeclaims", claimName(p.network.Name, v.Name),
			`--output=jsonpath={.metadata.annotations.volume\.kubernetes\.io/selected-node}`)
		if err != nil && !isUnreadable(err) {
			return err
		}
		p.network.Status.ValidatorStatuses[i].Host = strings.TrimSpace(string(host))
	}
	return nil
}

// watchHosts sets the hosts of a plan. It continues the watches of the last plan.
func (g *replaceGuard) watchHosts(ctx context.Context, p *replacePlan, selected []string) error {
	if g.host != "" {
		p.hosts[g.host] = &hostWatch{}
	}
	for _, name := range selected {
		for _, host := range p.hostsOf(name) {
			p.hosts[host] = &hostWatch{}
		}

		// The pod may have been deleted by force. Only a later heartbeat shows that the kubelet knows of that.
		if earlier := g.plan.podHost(name); earlier != p.podHost(name) {
			delete(g.plan.hosts, earlier)
		}
	}

	for host, watch := range p.hosts {
		if earlier := g.plan.hosts[host]; earlier != nil {
			*watch = *earlier
		}

		showsLoss := func(name string) bool { return p.podHost(name) == host && p.hasLostPod(name) }
		if slices.ContainsFunc(selected, showsLoss) {
			watch.settle(converge.HostLost)
		} else if err := watch.update(ctx, g.cluster, host); err != nil {
			return err
		}
	}
	return nil
}
