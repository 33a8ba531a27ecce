package replace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/node/health/archive"
)

// Plan has the replacements that follow from one reading.
type Plan struct {
	request Request
	reading Reading
	hosts   map[string]hostWatch // of the selected nodes

	steps   [][]converge.Replacement
	skipped []error
	blocks  archive.Verdict // of the first step
}

// IsEmpty reports whether the host of the request has no node to replace.
func (p *Plan) IsEmpty() bool { return len(p.steps) == 0 }

// Next returns the nodes that are replaced now, together. The plan must not be empty.
func (p *Plan) Next() []string { return namesOf(p.steps[0]) }

// Remaining returns the nodes of the later steps. They need a new Guard when the first step is complete.
func (p *Plan) Remaining() []string { return namesOf(p.steps[1:]...) }

// Skipped returns why some nodes of the host cannot be replaced.
func (p *Plan) Skipped() []error { return p.skipped }

// LostBlocks returns the blocks and events that end with the volumes of Next.
func (p *Plan) LostBlocks() archive.Verdict { return p.blocks }

// CheckCopies returns an error if a step could delete the last copy of the chain.
func (p *Plan) CheckCopies() error {
	for _, step := range p.steps {
		if !step[0].LeavesCopy() {
			return fmt.Errorf("the last copy of the chain may be on the volume of %s", strings.Join(namesOf(step), " or "))
		}
	}
	return nil
}

func namesOf(steps ...[]converge.Replacement) (names []string) {
	for _, r := range slices.Concat(steps...) {
		names = append(names, r.Name())
	}
	return names
}

// order sets the steps for the selected nodes.
func (p *Plan) order(selected []string) {
	n := p.reading.Network

	var names []string
	for _, name := range selected {
		r, _ := converge.NewReplacement(n, name)
		if err := r.Check(); err != nil {
			p.skipped = append(p.skipped, fmt.Errorf("not replaced: %w", err))
		} else {
			names = append(names, name)
		}
	}

	var down []string
	for _, v := range n.Status.ValidatorStatuses {
		isOnLostHost := p.hosts[p.reading.podHost(v.Name)].state == converge.HostLost
		isAboutToEnd := v.Moving && !slices.Contains(selected, v.Name) // the operator does not wait for this command
		if isOnLostHost || isAboutToEnd || freshness.IsDown(p.reading.Pods[v.Name]) {
			down = append(down, v.Name)
		}
	}

	p.steps = converge.ReplacementSteps(n, names, down)
}

// findRefusal returns an error as soon as waiting cannot change the answer.
func (p *Plan) findRefusal() error {
	trustsStatus := p.reading.trustsStatus()

	// A banned validator must not prevent the repair of the others on its host.
	maySkip := p.request.vacatesHost() && !p.IsEmpty()
	if trustsStatus && len(p.skipped) > 0 && !maySkip {
		return p.skipped[0]
	}

	if trustsStatus && p.request.vacatesHost() {
		if err := p.checkHost(p.request.Host); err != nil {
			return err
		}
	}

	if risks := p.risks(trustsStatus); len(risks) > 0 && !p.request.AcceptRisk {
		risks = append(risks, p.losses()...)
		if host, isPending := p.pendingHost(); isPending {
			risks = append(risks, "if host "+host+" does not respond, shut it down first")
		}
		return fmt.Errorf("not replaced: %s. %s", strings.Join(risks, "; "), p.request.RiskHint)
	}
	return nil
}

// losses returns the data that a user would also give up by accepting the risks.
func (p *Plan) losses() []string {
	if err := p.CheckCopies(); err != nil {
		return []string{err.Error() + ", which would be deleted"}
	}

	if decision := new(archive.Guard).Decide(p.steps[0][0].Deletion(), p.reading.Start); decision.Action == archive.Refuse {
		return []string{decision.Reason}
	}
	return nil
}

// risks returns the known reasons why a validator could sign votes that conflict with earlier ones.
func (p *Plan) risks(trustsStatus bool) (risks []string) {
	states := map[string]converge.HostState{}
	for name, host := range p.hosts {
		states[name] = host.state
		if host.isPending { // no reason to refuse yet
			states[name] = converge.HostAlive
		}
	}

	for _, r := range slices.Concat(p.steps...) {
		risks = append(risks, r.HostRisk(p.reading.podHost(r.Name()), states))
		if trustsStatus {
			risks = append(risks, r.Risk())
		}
	}
	return slices.DeleteFunc(risks, func(risk string) bool { return risk == "" })
}

// lateVoter returns a validator whose vote may end the only risks of the plan.
func (p *Plan) lateVoter() (name string, ok bool) {
	if len(p.skipped) > 0 || len(p.risks(false)) > 0 {
		return "", false
	}

	for _, r := range slices.Concat(p.steps...) {
		if name := r.LateVoter(); name != "" && r.Risk() != "" {
			return name, true
		}
	}
	return "", false
}

// checkHost returns why the nodes of a host must not be replaced, even if the user accepts risks.
func (p *Plan) checkHost(name string) error {
	host := p.hosts[name]
	if p.IsEmpty() {
		if host.node != nil {
			return nil
		}

		network := p.reading.Network.Name
		return SelectionError{fmt.Errorf("network %s has no node on host %s: %s lists the hosts",
			network, name, p.request.advisedCommand("posnet", "status", network))}
	}

	if err := p.CheckCopies(); err != nil {
		return fmt.Errorf("not replaced: %w: start another node that has the chain", err)
	}

	if host.attractsPods() {
		return fmt.Errorf("not replaced: host %s could get the new pods: run %s", name, p.request.advisedCommand("cordon", name))
	}
	return nil
}

func (p *Plan) pendingHost() (host string, ok bool) {
	return p.findHost(func(h hostWatch) bool { return h.isPending })
}

// findHost returns the first host of the plan for which a condition holds.
func (p *Plan) findHost(holds func(hostWatch) bool) (host string, ok bool) {
	for _, name := range namesOf(p.steps...) {
		for _, host := range p.reading.HostsOf(name) {
			if holds(p.hosts[host]) {
				return host, true
			}
		}
	}
	return "", false
}
