package convergetest

import (
	"encoding/json"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// The model keeps a compact copy of the objects in a cluster, which is cheap to compare and to remember for each second.
// A mirror updates that copy after each write of the operator or a user, and a publisher writes what Kubernetes does.

// nextChainName is that of the Secret which a reset prepares.
var nextChainName = networkKey.Name + "-next-chain"

const restartAnnotation = "kubectl.kubernetes.io/restartedAt"

// mirror follows the writes to the API server.
type mirror struct {
	world     *world
	configs   map[string]config.Config           // by the name of the ConfigMap, which depends on the content
	templates map[string]*corev1.PodTemplateSpec // by the hash of a revision
}

func newMirror(w *world) *mirror {
	m := &mirror{world: w, configs: map[string]config.Config{}, templates: map[string]*corev1.PodTemplateSpec{}}
	w.api.server.Watch(m.follow)

	return m
}

func (r *mirror) follow(e memcluster.Event) {
	w := r.world
	if w.publisher.isWriting {
		return
	}

	o := e.New
	if o == nil {
		o = e.Old
	}
	i := indexOf(o.GetLabels()[v1alpha1.LabelValidator])
	if a := w.operator.current; a != nil {
		w.writes.check(e, i, a)
	}

	switch o := o.(type) {
	case *v1alpha1.PosNetwork:
		r.followNetwork(o)
	case *corev1.Secret:
		r.followSecret(i, o, e)
	case *corev1.ConfigMap:
		r.followConfigMap(o)
	case *corev1.PersistentVolumeClaim:
		r.followClaim(i, o)
	case *appsv1.StatefulSet:
		r.followSet(i, o, e)
	case *corev1.Pod:
		r.followPod(i, o, e)
	}
}

func (r *mirror) followNetwork(n *v1alpha1.PosNetwork) {
	w := r.world
	before := w.message(v1alpha1.ConditionReady)
	w.status = n.Status
	if after := w.message(v1alpha1.ConditionReady); after != before {
		w.log("status", after)
	}

	if w.manifest == nil || w.manifest.Generation != n.Generation || !maps.Equal(w.manifest.Annotations, n.Annotations) {
		w.manifest = &v1alpha1.PosNetwork{ObjectMeta: n.ObjectMeta, Spec: n.Spec}
	}
}

func (r *mirror) followSecret(i int, secret *corev1.Secret, e memcluster.Event) {
	w := r.world
	if secret.Name == resources.AuthorityName(networkKey.Name) {
		w.cluster.isAuthorityLost = e.New == nil
		if e.Old == nil {
			r.followGenesis(secret)
		}
	}
	if i < 0 {
		return
	}

	m := &w.cluster.members[i]
	m.hasSecret = e.New != nil
	m.lockHost = w.fleet.find(secret.Annotations[v1alpha1.AnnotationKeyLock])

	switch {
	case e.Old == nil:
		m.keys = publicKeys(secret)
	case e.New == nil && w.operator.current != nil: // users have a backup only of what they have deleted
		m.keys = keyPair{}
		m.lockHost = nil
	}
}

func publicKeys(secret *corev1.Secret) keyPair {
	keys := must(resources.ReadKeys(secret))

	return keyPair{sign: keys.Sign.Public(), vrf: keys.VRF.Public()}
}

func (r *mirror) followGenesis(authority *corev1.Secret) {
	w := r.world
	_, g, err := resources.ReadAuthority(authority)
	check(err)

	if w.chain == nil || w.chain.id != g.Network() {
		w.writes.checkNewChain(g.Network())
		w.beginChain(newChain(w, g))
	}
}

func (r *mirror) followConfigMap(c *corev1.ConfigMap) {
	if text, isConfig := c.Data[resources.ConfigFile]; isConfig {
		var decoded config.Config
		check(json.Unmarshal([]byte(text), &decoded))
		r.configs[c.Name] = decoded
	}
}

func (r *mirror) followClaim(i int, claim *corev1.PersistentVolumeClaim) {
	w := r.world
	m := &w.cluster.members[i]

	m.hasClaim = true // only the publisher ends one
	if claim.DeletionTimestamp != nil && m.claimDeletedAt == 0 {
		m.claimDeletedAt = w.now
	}
}

func (r *mirror) followSet(i int, set *appsv1.StatefulSet, e memcluster.Event) {
	w := r.world
	m := &w.cluster.members[i]
	if e.New == nil {
		r.collect(i)
		return
	}

	m.set.ownImage = resources.ReadOverrides(set).Image
	if e.Old != nil && e.Old.GetGeneration() == set.Generation {
		return
	}

	template := r.revisionOf(&set.Spec.Template)
	if !m.set.isHeld && m.set.template != template { // one on trial has no template to keep
		m.set.lastPod = settings{}
	}

	m.set.generation = set.Generation
	m.set.template = template
	m.set.isHeld = resources.IsHeld(set)
	m.set.isScaledUp = *set.Spec.Replicas > 0
	if a := w.operator.current; a != nil {
		m.set.decision = a.decision
		w.templates.noteWrite(i, a.decision)
	}
}

// collect is the garbage collector after the deletion of a StatefulSet.
func (r *mirror) collect(i int) {
	w := r.world
	m := &w.cluster.members[i]

	if a := w.operator.current; a == nil {
		w.stop(i, crashed, decision{})
	} else {
		w.stop(i, w.writes.causeOfDeletion(i, removed), a.decision)
		if !m.hasSecret {
			m.keys = keyPair{}
		}
	}
	m.set = statefulSet{}
}

func (r *mirror) revisionOf(t *corev1.PodTemplateSpec) revision {
	rev := revision{restartedAt: t.Annotations[restartAnnotation], hash: types.SumHash(must(t.Marshal())).String()[:10]}
	rev.image = t.Spec.Containers[0].Image
	rev.pool = t.Spec.NodeSelector[poolLabel]

	isConfig := func(v corev1.Volume) bool { return v.Name == "config" }
	c := r.configs[t.Spec.Volumes[slices.IndexFunc(t.Spec.Volumes, isConfig)].ConfigMap.Name]
	rev.rule = c.Builder.When
	rev.isArchive = c.Storage.KeepBlocks == 0

	r.templates[rev.hash] = t
	return rev
}

// followPod handles a deletion by the operator. All others begin in the model.
func (r *mirror) followPod(i int, p *corev1.Pod, e memcluster.Event) {
	w := r.world
	if !isDeletion(e) {
		return
	}

	w.stop(i, w.writes.causeOfDeletion(i, restarted), w.operator.current.decision)
	switch isGone := e.New == nil; {
	case isGone && p.Spec.NodeName != "":
		w.fleet.forceDelete(i)
	case isGone:
		w.cluster.members[i].pod = pod{}
	}
}

// isDeletion reports whether a write ends an object, now or after a delay.
func isDeletion(e memcluster.Event) bool {
	grace := func(o kube.Object) int64 { return ptr.Deref(o.GetDeletionGracePeriodSeconds(), -1) }

	return e.New == nil || (e.Old != nil && grace(e.Old) != grace(e.New))
}
