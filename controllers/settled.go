package controllers

import (
	"maps"
	"slices"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// settledTime is how long a settledNetwork is used. It limits the harm of an input that objectInputs lacks.
const settledTime = 10 * time.Minute

// settledNetwork is the result of a reconcile that has found all objects as desired.
//
// Most reconciles only report a block or renew the heartbeat. While the network and its objectInputs stay the same, they
// reuse this result: they neither validate the spec, load the keys, nor build and compare the objects. They still run
// the control loop and derive the whole status, because those depend on the time, the hosts and each detail of a poll.
type settledNetwork struct {
	version   string // of the network; it follows the routine writes of its status
	inputs    objectInputs
	expiresAt time.Time

	keys     *networkKeys
	topology *topology.Topology
}

// objectInputs is what the keys and the desired objects depend on, apart from the network and the actions of the loop.
type objectInputs struct {
	versions  map[apitypes.UID]string // of all objects and pods
	members   []memberInput
	nodes     []nodeInput
	hasBlocks bool
}

type memberInput struct {
	name string
	keys topology.Keys
}

type nodeInput struct {
	pod             string
	responds, votes bool
}

func readObjectInputs(s *observedState) objectInputs {
	in := objectInputs{hasBlocks: lifecycle.PollShowsBlocks(s.nodes)}

	in.versions = make(map[apitypes.UID]string, len(s.cluster.objects)+len(s.cluster.Pods))
	for _, o := range s.cluster.objects {
		in.versions[o.GetUID()] = o.GetResourceVersion()
	}
	for _, pod := range s.cluster.Pods {
		in.versions[pod.UID] = pod.ResourceVersion
	}

	if members := s.members(); members != nil {
		for _, v := range members.Validators {
			in.members = append(in.members, memberInput{name: v.Name, keys: topology.Keys{Sign: v.Key, VRF: v.VRFKey}})
		}
	}
	for _, n := range s.nodes.Nodes {
		responds := n.Status != nil
		in.nodes = append(in.nodes, nodeInput{pod: n.Pod, responds: responds, votes: responds && n.Status.Voting})
	}

	return in
}

func (in objectInputs) equal(other objectInputs) bool {
	hasSameChain := in.hasBlocks == other.hasBlocks && slices.Equal(in.members, other.members)

	return hasSameChain && slices.Equal(in.nodes, other.nodes) && maps.Equal(in.versions, other.versions)
}

// appliesTo reports whether a whole reconcile would load the same keys and build the same objects. The receiver can be nil.
func (n *settledNetwork) appliesTo(s *observedState) bool {
	isCurrent := n != nil && n.version == s.network.ResourceVersion && s.now.Before(n.expiresAt)

	return isCurrent && len(s.openTests)+len(s.destinations) == 0 && n.inputs.equal(readObjectInputs(s))
}

// settle returns what the next reconciles may reuse, or nil if this one has left something to do.
func settle(s *observedState, d *desiredState, out *outcome) *settledNetwork {
	isComplete := len(out.blockers)+len(out.progress) == 0 && out.retryError == nil
	isDisturbed := len(s.openTests) > 0 || s.hasFaults()
	if !isComplete || isDisturbed || !d.actions.IsAtRest() {
		return nil
	}
	if d.isSettled {
		return new(*s.settled)
	}
	if s.settled != nil { // only the objects were built again, with the earlier keys
		return nil
	}

	hasOpenKeys := s.keys.IsNew || len(s.keys.Replaced)+len(s.keys.Issues)+len(s.keys.Leaving)+len(s.keys.PendingKeys) > 0
	if hasOpenKeys || d.objects == nil || !s.cluster.hasAll(d.objects) {
		return nil
	}

	return &settledNetwork{
		version: s.network.ResourceVersion, inputs: readObjectInputs(s), expiresAt: s.now.Add(settledTime),
		keys: s.keys, topology: d.topology,
	}
}

// hasAll reports whether the objects exist, and their pods. An object that was only just created can be deleted before
// the cache shows it, and a missing pod is retried at intervals.
func (s *clusterState) hasAll(desired *resources.Objects) bool {
	isMissing := func(o resources.Object) bool { return s.live(o) == nil }
	lacksPod := func(v resources.Validator) bool { return s.Pods[v.Name] == nil }

	return !slices.ContainsFunc(desired.All(), isMissing) && !slices.ContainsFunc(desired.Validators, lacksPod)
}
