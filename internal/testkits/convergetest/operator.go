package convergetest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// decision says what the operator could know when it ordered something.
type decision struct {
	manifest *v1alpha1.PosNetwork
	process  int    // counts the starts of the operator
	viewed   second // when the most outdated kind in its cache was true
	polled   second // the same for the nodes; without a poll, it has no excuse

	pods, claims, secrets, hosts *view // as its cache has shown these kinds
}

// operator runs the processes of the real operator, at most one reconcile per second.
type operator struct {
	world     *world
	informers *informers
	outages   *outages
	starts    int

	// Faults.
	downUntil      second
	lastDisruption second
	lastInaction   second // when it has left the StatefulSets as they were

	process    Process // nil while it is down
	connection *memcluster.Connection
	queue      *queue
	polls      *polls
	manifest   *v1alpha1.PosNetwork // that the process has last read

	current *attempt // nil outside a reconcile
	last    attempt

	budgetDecision, recordsDecision, statusDecision decision
}

// attempt is what one reconcile has done.
type attempt struct {
	decision
	actions converge.Actions
	events  []event

	hasStatus    bool // it has written one
	hasFailure   bool // a request has failed, for a reason other than a policy
	hasRejection bool // a policy has rejected a write
	lacksBudgets bool // one of them could not be written
}

// event is a Kubernetes Event of the operator.
type event struct {
	converge.Event
	isAboutValidator bool
}

func newOperator(w *world) *operator {
	o := &operator{world: w, informers: newInformers(w), outages: &outages{world: w}}
	o.restart(0)

	return o
}

// restart ends the process, also in the middle of a reconcile.
func (o *operator) restart(downtime second) {
	if o.process != nil {
		o.connection.End()
		o.informers.stop()
	}

	o.starts++
	o.process = nil
	o.polls = &polls{world: o.world}
	o.downUntil = o.world.now + downtime
	o.lastDisruption = o.world.now
}

func (o *operator) start() {
	w := o.world
	o.connection = w.api.server.Connect()
	o.connection.Decide = o.decide
	o.queue = &queue{world: w, backoff: w.Operator.NewBackoff(), dueAt: forever}

	o.process = w.Operator.Start(Environment{
		Client: o.connection.CachedClient(o.informers.start()), APIReader: o.connection.Client(), Indexer: w.api.server,
		Events: eventRecorder{operator: o}, Queue: o.queue, Clock: w.clock, Random: w.keySource, Step: o.step, EditPlacements: o.editPlacements,
		Monitor:   Monitor{Monitor: o.polls.start(), onTrack: func() { o.recordsDecision = o.current.decision }},
		Namespace: operatorPod.Namespace, ReplacesOnDrain: w.setup.replacesOnDrain, ReadsNodes: !w.setup.isBlind,
	})
}

func (o *operator) tick() {
	w := o.world
	o.informers.record()
	if w.now < max(o.downUntil, o.outages.lateUntil, o.outages.isolatedUntil) {
		o.lastDisruption = w.now
	}
	if w.now < o.downUntil {
		return
	}

	if o.process == nil {
		o.start()
	}
	o.informers.sync(o.process.Handle)
	o.polls.tick()
	o.process.Tick()

	if o.queue.take() {
		o.reconcile()
	}
}

func (o *operator) reconcile() {
	w := o.world
	before := w.status

	o.current = &attempt{decision: o.newDecision()}
	request := reconcile.Request{NamespacedName: networkKey}
	result, err := o.process.Reconcile(logr.NewContext(context.Background(), logr.Discard()), request)
	o.queue.finish(request, result, err)

	if o.process != nil && o.connection.HasEnded() {
		o.restart(w.between(1, w.setup.maxDowntime))
	}
	o.polls.noteForgotten()
	o.finish(before)

	o.last = *o.current
	o.current = nil
}

func (o *operator) newDecision() decision {
	d := o.informers.views()
	d.manifest = o.manifest
	d.process = o.starts
	d.polled = cmp.Or(o.polls.contactTime, o.world.now)

	return d
}

// finish notes what is in force after a reconcile, and checks its status and its Events.
func (o *operator) finish(before v1alpha1.PosNetworkStatus) {
	w, a := o.world, o.current
	isInterrupted := a.hasFailure || o.process == nil
	if isInterrupted {
		o.lastDisruption = w.now
	}
	if isInterrupted || a.hasRejection || a.actions.Hold || a.manifest.Spec.Paused {
		o.lastInaction = w.now
	}

	if a.actions.Budget != nil && !a.lacksBudgets && !isInterrupted {
		o.budgetDecision = a.decision
		if !o.polls.knowsChain() && isStarting(before.Phase) { // it cannot tell a chain that it has never reached from one that starts
			o.budgetDecision.polled = 0
		}
	}

	if a.hasStatus {
		o.statusDecision = a.decision
	}

	for _, e := range a.events {
		w.log("Event "+e.Reason, e.Message)
		w.resets.checkEvent(e)
	}
	w.writes.checkReports(a)
	w.health.checkReconcile(a)
	if w.chain != nil && !w.writes.isDiscarding() {
		w.audit.checkReconcile(before, a, isInterrupted)
		w.losses.checkReconcile(before, a, isInterrupted)
	}
}

func isStarting(phase v1alpha1.Phase) bool {
	return slices.Contains([]v1alpha1.Phase{"", v1alpha1.PhasePending, v1alpha1.PhaseHibernated}, phase)
}

// decide returns the outcome of a request of the process.
func (o *operator) decide(r memcluster.Request) memcluster.Outcome {
	w := o.world
	if w.setup.isBlind && (r.Kind == volumeKind || r.Kind == classKind) {
		return memcluster.Forbidden
	}

	outcome := o.outages.decide(r)
	if outcome != memcluster.Served || w.Trace != nil || w.hasBegun {
		w.log(string(outcome), r)
	}

	if outcome != memcluster.Served {
		o.current.hasFailure = true
	} else if r.Verb == memcluster.Get && r.Kind == v1alpha1.Kind {
		o.manifest = w.manifest
		o.current.manifest = w.manifest
	}

	return outcome
}

func (o *operator) editPlacements(placements map[string]hosts.Placement) {
	if mutate := o.world.Mutation.Placement; mutate != nil {
		for name, p := range placements {
			mutate(&p)
			placements[name] = p
		}
	}
}

func (o *operator) step(s converge.State, memory *converge.Memory, policy converge.Policy) converge.Actions {
	o.world.writes.noteStep()

	mutation := o.world.Mutation
	if mutation.State != nil {
		mutation.State(&s)
	}
	actions := converge.Step(s, memory, policy)
	if mutation.Actions != nil {
		mutation.Actions(s, &actions)
	}

	o.current.actions = actions
	return actions
}

type eventRecorder struct {
	recorder.EventRecorder // nil, because the operator calls only Eventf

	operator *operator
}

func (r eventRecorder) Eventf(_, related runtime.Object, eventType, reason, _, note string, args ...any) {
	if o := r.operator; !o.connection.HasEnded() {
		e := converge.Event{Reason: reason, Message: fmt.Sprintf(note, args...), IsWarning: eventType == corev1.EventTypeWarning}
		o.current.events = append(o.current.events, event{Event: e, isAboutValidator: related != nil})
	}
}
