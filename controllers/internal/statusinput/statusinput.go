// Package statusinput turns the results of a reconcile into the input of package conditions. The status of a network follows
// from it, and so does what a running test sees of that status.
package statusinput

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Build returns the input at a time. It changes none of its arguments.
func Build(s *state.Observed, d *state.Desired, out *state.Outcome, now time.Time) conditions.Observation {
	n, hasPods := s.Network, len(s.Cluster.Pods) > 0
	o := conditions.Observation{
		Time: now, Generation: n.Generation, Paused: n.Spec.Paused, StallTimeout: conditions.StallTimeout(n.Spec.Consensus),
		Command:    statustext.PluginCommand(n.Namespace, n.Name),
		Hibernated: d.Actions.Hibernates(&n.Spec, n.Status.Phase, hasPods), HasPods: hasPods, NetworkID: s.NetworkID(),
		AcknowledgedHeight: conditions.AcknowledgedHeight(n), Endpoints: resources.Endpoints(n),
		Blockers: allBlockers(s, d, out), Issues: validatorIssues(s, d), Progress: progressMessage(s, d, out),
		Nodes: conditionNodes(s, d, out), Validators: s.Nodes.Validators, Fairness: s.Nodes.Fairness, Evidence: s.Nodes.Evidence,
		ProposalEvidence: s.Nodes.ProposalEvidence, Staking: s.Nodes.Staking,
		ReplacesOnDrain: s.ReplacesOnDrain && s.SeesHosts, BlockedDrains: d.Actions.BlockedDrains, HasHosts: s.HasHosts,
		MayHaveFaults:    s.HasFaults() || s.Test.IsUnderWay(),
		IsOutsideCluster: !s.OperatorHasPod,
	}
	if g := s.Keys.Genesis; g != nil {
		o.ProtocolVersion = g.Version()
	}
	if isSpecPlanned := d.Topology.Genesis != nil && len(s.SpecErrors) == 0; isSpecPlanned {
		o.Links = &d.Topology.Links
	}
	if len(s.SpecErrors) > 0 {
		o.InvalidSpec = &conditions.Issue{Reason: conditions.ReasonInvalidSpec, Message: statustext.Errors(s.SpecErrors)}
	}
	return o
}

// conditionNodes returns the nodes of the topology, and the validators of the spec that are not
// part of it yet.
func conditionNodes(s *state.Observed, d *state.Desired, out *state.Outcome) []conditions.Node {
	var nodes []conditions.Node
	hasNode := map[string]bool{}
	for _, n := range d.Topology.Nodes {
		hasNode[n.Name] = true
		polled := nodeOf(s, n)
		node := polled.Node
		node.Name, node.Stake = n.Name, n.Stake
		node.IsArchive = n.Config != nil && n.Config.Storage.KeepBlocks == 0
		node.CannotRestart = s.CannotRestart(n.Name)
		if s.AreKeysUnknown { // a command would take an empty field as the permission to end the pod
			node.CannotRestart = "the operator could not load the keys, which may be lost: see the condition Ready, and try again"
		}
		node.Start = startFacts(s, d, n.Name).Start(s.Now)
		node.IsMoving = d.Actions.Moves(n.Name)
		node.Host = s.Cluster.LastHost(n.Name)
		if pod := s.Cluster.Pods[n.Name]; pod != nil {
			node.Host = cmp.Or(pod.Spec.NodeName, node.Host)
			node.Zone = s.Cluster.Placements[n.Name].Host.Zone
			node.IsPodReady = health.IsServing(pod) && !polled.WrongIdentity
			node.ReadyFor = s.Now.Sub(conditions.PodCondition(pod, corev1.PodReady).LastTransitionTime.Time)
			node.PodAddress = s.PodAddress(pod)

			// The cache can show a pod as ready after its process has ended. A replacement deletes the claim first.
			claim := s.Cluster.Claims[n.Name]
			isReplaced := claim != nil && claim.DeletionTimestamp != nil
			isEnding := slices.Contains(d.Actions.Ending, n.Name) && !slices.Contains(out.FailedReleases, n.Name)
			if !isReplaced && !isEnding {
				node.PollError = polled.Issue
			}
			node.IsPending = pod.Status.Phase == corev1.PodPending
			node.Image = containers.NodeImage(&pod.Spec)
		}
		nodes = append(nodes, node)
	}
	for _, v := range topology.Validators(&s.Network.Spec) {
		if !hasNode[v.Name] {
			nodes = append(nodes, conditions.Node{Name: v.Name, Stake: v.Stake})
		}
	}
	for i := range nodes {
		nodes[i].Address = resources.NodeAddress(s.Network, nodes[i].Name)
	}
	return nodes
}

func nodeOf(s *state.Observed, n topology.Node) nodemonitor.Node {
	return health.Polled(s.Nodes, n, s.Cluster.Pods[n.Name])
}

func startFacts(s *state.Observed, d *state.Desired, name string) health.StartFacts {
	issue, hasIssue := s.PodIssues[name]
	f := health.StartFacts{
		StatefulSet: s.Cluster.StatefulSets[name], Pod: s.Cluster.Pods[name], Claim: s.Cluster.Claims[name],
		Failure:           issue,
		HasFailure:        hasIssue && !s.AwaitsScheduler(name) && !d.Actions.Expects(name, issue),
		IsNetworkStarting: s.IsStarting(),
		IsOnTrial:         slices.Contains(d.Actions.Trial, name),
		IsEnding:          slices.Contains(d.Actions.Ending, name),
		IsStopped:         s.IsStopped(name),
	}
	if since, isMissing := s.PodMissingSince[name]; isMissing {
		f.MissingFor = s.Now.Sub(since)
	}

	return f
}

// sortedPodIssues returns the issues of pods that have failed, and of those that wait for the scheduler.
func sortedPodIssues(s *state.Observed, d *state.Desired) (failed, waiting []conditions.Issue) {
	for _, name := range slices.Sorted(maps.Keys(s.PodIssues)) {
		switch issue := s.PodIssues[name]; {
		case d.Actions.Expects(name, issue):
		case s.AwaitsScheduler(name):
			waiting = append(waiting, issue)
		default:
			failed = append(failed, issue)
		}
	}
	return failed, waiting
}

// validatorIssues returns what prevents validators from running, now or after a restart.
func validatorIssues(s *state.Observed, d *state.Desired) []conditions.Issue {
	failed, waiting := sortedPodIssues(s, d)
	out := slices.Concat(lossIssues(s), d.Actions.Risks, s.KeyIssues(d), failed, waiting, s.ServiceIssues, votingIssues(s))
	for _, n := range s.Nodes.Nodes {
		if n.WrongIdentity {
			out = append(out, conditions.Issue{Reason: conditions.ReasonWrongIdentity, Message: n.Issue})
		}
	}
	return out
}

// allBlockers returns what prevents the network from matching its spec.
func allBlockers(s *state.Observed, d *state.Desired, out *state.Outcome) []conditions.Issue {
	if out.AwaitsReset { // it repairs the old chain, whose damage must not make its command or deployment fail
		return out.ResetBlockers
	}

	blockers := slices.Clone(out.Blockers)
	if s.Keys.Genesis == nil { // then no object can change
		blockers = append(blockers, s.KeyIssues(d)...)
	}
	if changes, differs := immutableChanges(s); differs && !s.Network.Spec.Paused {
		// It goes first, because the schema admits the revert only while a condition has this reason.
		blockers = slices.Insert(blockers, 0, conditions.Issue{Reason: conditions.ReasonGenesisMismatch, Message: changes})
	}
	return append(blockers, d.Actions.Blockers...)
}

// immutableChanges describes how the spec differs from the genesis of an earlier network, and reports whether it does.
func immutableChanges(s *state.Observed) (message string, differs bool) {
	if s.Keys.Genesis == nil {
		return "", false
	}
	changes, err := topology.ImmutableChanges(s.Keys.Genesis, s.Network.Name, &s.Network.Spec)
	if err != nil || changes == "" { // SpecErrors contains the error
		return "", false
	}

	return fmt.Sprintf("the spec contradicts the genesis of the existing chain: %s. Revert that, or start a new chain: %s",
		changes, reset.Command(s.Network.Namespace, s.Network.Name)), true
}

// progressMessage returns the changes that are being made, or would be if the network were not
// paused; empty: none.
func progressMessage(s *state.Observed, d *state.Desired, out *state.Outcome) string {
	messages := slices.Concat(out.Progress, d.Actions.Progress)
	if pending := s.Keys.PendingKeys; len(pending) > 0 && !s.Network.Spec.Hibernate {
		messages = append(messages, "waiting for the validators of the chain before creating keys: "+strings.Join(pending, ", "))
	}
	return strings.Join(messages, "; ")
}

// votingIssues reports validators that wait for their peers, because they have lost their double-sign state.
func votingIssues(s *state.Observed) []conditions.Issue {
	var out []conditions.Issue
	for _, n := range s.Nodes.Nodes {
		isConnectedValidator := n.Stake > 0 && n.Status != nil && !n.IsIsolated
		if isConnectedValidator && !n.Status.Voting && n.Status.Warning != "" {
			warning := statustext.Normalize(n.Status.Warning)
			if key := n.Key.String(); strings.Contains(n.Status.Warning, key) && !strings.Contains(warning, key) { // it was cut off
				warning += " Its key is " + key
			}
			out = append(out, *state.NewIssue(conditions.ReasonValidatorsBehind, "%s does not vote: %s", n.Name, warning))
		}
	}
	return out
}

// lossIssues makes a network with a lost chain Degraded and Stalled. Unlike a blocker, an issue holds up no change.
func lossIssues(s *state.Observed) []conditions.Issue {
	if s.Continuity.State != lifecycle.ChainLost {
		return nil
	}

	return []conditions.Issue{s.Continuity.Issue(s.Network)}
}
