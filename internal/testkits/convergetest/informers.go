package convergetest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// The kinds of objects.
const (
	podKind       = "Pod"
	setKind       = "StatefulSet"
	claimKind     = "PersistentVolumeClaim"
	secretKind    = "Secret"
	configMapKind = "ConfigMap"
	budgetKind    = "PodDisruptionBudget"
	nodeKind      = "Node"
	volumeKind    = "PersistentVolume"
	classKind     = "StorageClass"
)

// cachedKinds are those that the operator watches in the model.
var cachedKinds = []string{
	v1alpha1.Kind, podKind, setKind, claimKind, secretKind, configMapKind, budgetKind, nodeKind,
	"Service", "ServiceAccount", "NetworkPolicy", "PosSnapshot",
}

// maxLag of a cache. The limits in docs/operator.md assume an API server that keeps up.
const maxLag second = 4

// view is the cluster in one second, before the operator's writes.
type view struct {
	cluster cluster
	hosts   [maxHosts]hostObject
	version int // of the API server
}

// informers fill the cache of the operator. Each kind has a watch of its own, so each can lag.
type informers struct {
	world   *world
	history []*view // by time

	lags        map[string]second
	frozenUntil map[string]second

	cache    *memcluster.Cache
	syncedTo map[string]second

	hasChanged map[string]bool // by kind, since the change of the scenario has begun
}

func newInformers(w *world) *informers {
	f := &informers{world: w, lags: map[string]second{}, frozenUntil: map[string]second{}, hasChanged: map[string]bool{}}
	f.record()

	return f
}

// record is called each second.
func (f *informers) record() {
	w := f.world
	next := view{cluster: w.cluster, hosts: w.fleet.objects(), version: w.api.server.Version()}

	if n := len(f.history); n > 0 && *f.history[n-1] == next {
		f.history = append(f.history, f.history[n-1])
	} else {
		f.history = append(f.history, new(next))
	}
}

// start returns the cache of a new process, which begins with a current list.
func (f *informers) start() *memcluster.Cache {
	w := f.world
	f.cache = w.api.server.NewCache(w.Operator.Cache)

	f.syncedTo = map[string]second{}
	for _, kind := range cachedKinds {
		f.syncedTo[kind] = w.now
	}

	return f.cache
}

func (f *informers) stop() { f.cache.Close() }

func (f *informers) sync(handle func(memcluster.Event)) {
	w := f.world
	for _, kind := range cachedKinds {
		if w.now >= f.frozenUntil[kind] {
			f.syncedTo[kind] = max(f.syncedTo[kind], w.now-f.lags[kind])
		}
	}

	upTo := func(kind string) int {
		if at, isWatched := f.syncedTo[kind]; isWatched {
			return f.history[at].version
		}
		return w.api.server.Version()
	}
	check(f.cache.Sync(upTo, func(e memcluster.Event) {
		if w.hasBegun {
			f.hasChanged[e.Kind] = true
		}
		handle(e)
	}))
}

// views returns a decision that has only what the cache shows.
func (f *informers) views() decision {
	d := decision{
		viewed: f.world.now,
		pods:   f.history[f.syncedTo[podKind]], claims: f.history[f.syncedTo[claimKind]],
		secrets: f.history[f.syncedTo[secretKind]], hosts: f.history[f.syncedTo[nodeKind]],
	}
	for _, at := range f.syncedTo {
		d.viewed = min(d.viewed, at)
	}

	return d
}

// informed returns the decision of an operator that knows everything.
func (w *world) informed() decision {
	v := w.operator.informers.history[w.now]

	return decision{
		manifest: w.manifest, process: w.operator.starts, viewed: w.now, polled: w.now,
		pods: v, claims: v, secrets: v, hosts: v,
	}
}

func (f *informers) isFrozen() bool {
	return slices.ContainsFunc(cachedKinds, func(kind string) bool { return f.world.now < f.frozenUntil[kind] })
}
