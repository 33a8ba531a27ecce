package convergetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/control/authority"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
)

// The intervals of the real operator.
const (
	pollInterval         second = 5
	requeueInterval      second = 5
	firstSnapshotTimeout second = 15
)

// decision says what the operator could know when it ordered something.
type decision struct {
	manifest *v1alpha1.PosNetwork
	process  int    // counts the starts of the operator
	viewed   second // when its view of the cluster was true
	polled   second // the same for the nodes; without a poll, it has no excuse
}

// view is the content of the operator's cache.
type view struct {
	cluster  cluster
	manifest *v1alpha1.PosNetwork
	hosts    [maxHosts]hostObject
}

// operator is the driver of the loop.
type operator struct {
	world   *world
	history []view // by time
	budgets budgets
	starts  int

	replacesOnDrain bool
	isBlind         bool // it may not read Nodes and volumes

	// Faults.
	lag            second // of the cache
	downUntil      second
	lateUntil      second // no poll has its turn
	isolatedUntil  second // all requests to nodes time out
	lastDisruption second
	lastInaction   second // when it has left the StatefulSets as they were

	operatorProcess
}

// operatorProcess is what a restart of the operator loses.
type operatorProcess struct {
	memory     converge.Memory
	viewTime   second
	lastView   view
	reconciled second
	rejections []conditions.Issue // of the writes of the last reconcile

	poller          poll.Poller
	submitter       *authority.Submitter
	predecessor     authority.Predecessor
	targets         []poll.Target
	records         []topology.StakeChange
	recordsDecision decision
	nextPoll        second
	startedAt       second

	polled      poll.Result
	pollTime    second // 0: there was none
	contactTime second // of the last poll that could reach nodes
	submissions stakeplan.Submissions
	submitError string
}

func newOperator(w *world) *operator {
	o := &operator{world: w, history: []view{{w.cluster, w.manifest, w.fleet.objects()}}}
	o.isBlind = w.oneIn(6)
	o.replacesOnDrain = w.oneIn(3)
	w.log("operator", "blind", o.isBlind, "replaceOnDrain", o.replacesOnDrain)
	o.restart(0)

	return o
}

func (o *operator) restart(downtime second) {
	o.starts++
	o.downUntil = o.world.now + downtime
	o.lastDisruption = o.world.now
	o.operatorProcess = operatorProcess{
		viewTime: o.downUntil, startedAt: o.downUntil,
		submitter: authority.NewSubmitter(authorityKey, o.world.chain.id),
	}
}

func (o *operator) tick() {
	w := o.world
	o.history = append(o.history, view{w.cluster, w.manifest, w.fleet.objects()})
	if w.now < max(o.downUntil, o.lateUntil, o.isolatedUntil) {
		o.lastDisruption = w.now
	}
	if w.now < o.downUntil {
		return
	}

	if o.targets != nil && w.now >= max(o.nextPoll, o.lateUntil) {
		o.poll()
	}

	o.viewTime = max(o.viewTime, w.now-o.lag)
	v := &o.history[o.viewTime]
	if *v != o.lastView || o.pollTime == w.now || w.now-o.reconciled >= requeueInterval {
		o.lastView = *v
		o.reconciled = w.now
		w.resetter.reconcile(v)
	}
}

func (o *operator) connect(n *poll.Node) (client, error) {
	w := o.world
	i := indexOf(n.Name)

	switch {
	case n.Instance != strconv.Itoa(w.cluster.members[i].pod.uid) || !w.nodes[i].isRunning:
		return client{}, errors.New("connection refused")
	case !w.responds(i) || w.now < o.isolatedUntil:
		return client{}, context.DeadlineExceeded
	}

	return client{world: w, index: i}, nil
}

func (o *operator) poll() {
	w, ctx := o.world, context.Background()
	for _, n := range o.poller.Begin(poll.Network{ID: w.chain.id, Targets: o.targets}) {
		if c, err := o.connect(n); err != nil {
			n.Fail(err)
		} else {
			_ = o.poller.Ask(ctx, n, c) // the node keeps the error
		}
	}
	result := o.poller.Finish(ctx, transport{operator: o}, w.now.time())

	connect := func() authority.Node {
		if head := o.poller.Head(); head != nil {
			if c, err := o.connect(head); err == nil {
				return c
			}
		}
		return nil
	}
	mayLackEarlier := o.predecessor.MayHaveRecords()
	if node := connect(); node != nil && mayLackEarlier {
		o.predecessor.Check(ctx, node, authorityKey.Public())
	}
	submissions, err := o.submitter.Submit(ctx, connect, w.now.time(), o.records)
	submissions.MayLackEarlier = mayLackEarlier

	o.nextPoll = w.now + 1
	if o.pollTime == 0 && !result.IsComplete() && w.now < o.startedAt+firstSnapshotTimeout {
		return
	}

	o.polled = result
	o.pollTime = w.now
	if w.now >= o.isolatedUntil {
		o.contactTime = w.now
	}
	o.submissions = submissions
	o.submitError = ""
	if err != nil {
		o.submitError = err.Error()
	}

	isAway := func(n poll.Node) bool { return n.State != poll.Online }
	if len(o.records)+len(submissions.Pending) == 0 && (!slices.ContainsFunc(result.Nodes, isAway) || w.oneIn(4)) {
		o.nextPoll = w.now + pollInterval
	}
}

func (o *operator) reconcile(v *view) {
	w := o.world
	o.createKeys(v)

	state := o.observe(v)
	if mutate := w.Mutation.State; mutate != nil {
		mutate(&state)
	}
	actions := converge.Step(state, &o.memory, converge.Cluster)
	if mutate := w.Mutation.Actions; mutate != nil {
		mutate(state, &actions)
	}

	d := decision{manifest: v.manifest, process: o.starts, viewed: o.viewTime, polled: cmp.Or(o.contactTime, w.now)}
	state.Validators = slices.DeleteFunc(state.Validators, func(one converge.Validator) bool {
		return slices.Contains(actions.Remove, one.Name)
	})
	o.apply(v, state, &actions, d)
	o.track(v, state, actions, d)

	if o.pollTime != 0 {
		before := w.status
		o.writeStatus(v, state, actions)
		w.audit.checkChange(before, d)
		w.audit.checkWrite(d)
	}
}

// createKeys gives keys to new validators, once it is known that the chain has none of that name.
func (o *operator) createKeys(v *view) {
	chain := o.chain()
	for _, desired := range v.manifest.Spec.Validators {
		i := indexOf(desired.Name)
		if chain != nil && !chain.HasName(desired.Name) && o.world.cluster.members[i].keys == (keyPair{}) {
			keys := o.world.createKeys(i)
			for t := o.viewTime; t <= o.world.now; t++ { // the operator reads what it has created from the API server
				o.history[t].cluster.members[i].keys = keys
				o.history[t].cluster.members[i].hasSecret = true
			}
		}
	}
}

func (o *operator) reject(message string) {
	o.rejections = append(o.rejections, conditions.Issue{Reason: conditions.ReasonObjectRejected, Message: message})
}

func (o *operator) hasRejections() bool { return len(o.rejections) > 0 }

// applyBudgets reports whether they are in force.
func (o *operator) applyBudgets(s converge.State, b converge.Budget, d decision) bool {
	w := o.world
	next := budgets{Budget: b, allowsCritical: *s.Spec.Disruption.AllowQuorumLoss, decision: d}
	if s.Chain == nil && s.IsStarting { // it cannot tell a chain that it has never reached from one that starts
		next.decision.polled = 0
	}

	if fmt.Sprint(b, next.allowsCritical) != fmt.Sprint(o.budgets.Budget, o.budgets.allowsCritical) {
		if w.cluster.rejected == budgetWrites {
			o.reject("a policy rejects the budgets")
			w.safety.surprise()
			return false
		}
		w.log("budget", fmt.Sprintf("%+v", b))
	}
	o.budgets = next

	return true
}

func (o *operator) apply(v *view, s converge.State, a *converge.Actions, d decision) {
	w := o.world
	o.rejections = nil
	if a.Budget != nil && !o.applyBudgets(s, *a.Budget, d) {
		a.WithholdStakeChanges()
	}
	if a.Hold {
		o.lastInaction = w.now
		return
	}

	for _, one := range s.Validators {
		desired := statefulSet{isHeld: !slices.Contains(a.Trial, one.Name), isScaledUp: !slices.Contains(a.Stop, one.Name), decision: d}
		o.applyValidator(v, indexOf(one.Name), desired, a.Holds(one))
		o.applyVolume(v, one, a)
	}

	for _, name := range a.Delete {
		if i := indexOf(name); v.cluster.members[i].pod.uid == w.cluster.members[i].pod.uid {
			w.stop(i, restarted, d)
		}
	}
	for _, name := range a.Move {
		o.move(v, indexOf(name), a.LostBlocks != nil, d)
	}
	for _, name := range a.Remove {
		o.remove(indexOf(name), d)
	}
}

// applyValidator writes the objects of a validator. desired lacks the template.
func (o *operator) applyValidator(v *view, i int, desired statefulSet, keepsTemplate bool) {
	cached, live := v.cluster.members[i], &o.world.cluster.members[i]
	if live.keys != cached.keys { // the cache has a validator that is removed
		return
	}

	desired.template = v.cluster.revisionOf(&v.manifest.Spec, i)
	desired.ownImage = v.cluster.ownImage(&v.manifest.Spec, i)
	if (!keepsTemplate || cached.set.template.own() == desired.template) && o.applySet(i, cached.set, desired) {
		return
	}

	isScaled := cached.set.isHeld && cached.set.isScaledUp == desired.isScaledUp
	if cached.hasSet() && live.hasSet() && !isScaled && o.mayWriteSet(i) {
		live.set.isHeld = true
		live.set.isScaledUp = desired.isScaledUp
		live.set.decision = desired.decision
	}
}

func (o *operator) mayWriteSet(i int) bool {
	if o.world.cluster.rejected == setWrites {
		o.reject("a policy rejects the StatefulSet of " + nodeNames[i])
		o.lastInaction = o.world.now
		return false
	}

	return true
}

// applySet writes a StatefulSet, unless the cache shows that it is as desired. It reports whether that has succeeded.
func (o *operator) applySet(i int, cached, desired statefulSet) bool {
	hasSettings := cached.template.own() == desired.template && cached.ownImage == desired.ownImage
	if hasSettings && cached.isHeld == desired.isHeld && cached.isScaledUp == desired.isScaledUp {
		return true
	}
	if !o.mayWriteSet(i) {
		return false
	}
	if isInvalid(desired.template.image) {
		o.reject("the template is invalid")
		return false
	}

	live := &o.world.cluster.members[i]
	desired.template.restartedAt = live.set.template.restartedAt
	desired.current = cmp.Or(live.set.current, desired.template)
	desired.update = live.set.update
	if live.set.isHeld || live.set.template == desired.template { // one on trial has no template to keep
		desired.lastImage = live.set.lastImage
	}
	live.set = desired
	o.world.templates.noteWrite(i, desired.decision)

	return true
}

func (o *operator) remove(i int, d decision) {
	w := o.world
	m := &w.cluster.members[i]
	if !m.hasSet() {
		return
	}

	deletesData := !m.hasSecret || d.manifest.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes
	w.safety.checkRemoval(i, deletesData)
	w.stop(i, removed, d)
	m.set = statefulSet{}
	m.isStopped = false

	if deletesData {
		*m = member{pod: m.pod}
		w.nodes[i] = node{}
	}
}

// track tells the poller which nodes to poll and which records to submit. A change makes it poll soon.
func (o *operator) track(v *view, s converge.State, a converge.Actions, d decision) {
	var targets []poll.Target
	for _, one := range s.Validators {
		t := poll.Target{Name: one.Name, Key: one.Key, Stake: one.Stake, Instance: one.Instance}
		if v.cluster.members[indexOf(one.Name)].pod.isRunning {
			t.Address = one.Name
		}
		targets = append(targets, t)
	}

	if !slices.Equal(targets, o.targets) || !slices.Equal(a.Records, o.records) {
		o.nextPoll = 0
	}
	o.targets = targets
	o.records = a.Records
	o.recordsDecision = d
}

func (o *operator) writeStatus(v *view, s converge.State, a converge.Actions) {
	w := o.world
	observation := conditions.Observation{
		Time: s.Time, Generation: v.manifest.Generation, HasPods: v.cluster.hasPods(),
		Hibernated: a.Hibernates(s.Spec, w.status.Phase, v.cluster.hasPods()),
		Blockers:   slices.Concat(o.rejections, a.Blockers), Progress: strings.Join(a.Progress, "; "),
		Validators: o.polled.Validators, Staking: o.polled.Staking,
		ReplacesOnDrain: s.ReplacesOnDrain && !o.isBlind, BlockedDrains: a.BlockedDrains, Issues: a.Risks,
	}
	report := func(reason, message string) {
		observation.Issues = append(observation.Issues, conditions.Issue{Reason: reason, Message: message})
	}

	if !s.HasAuthority {
		report(conditions.ReasonAuthorityLost, "the key of the authority is lost")
	}
	for _, one := range s.Validators {
		m := v.cluster.members[indexOf(one.Name)]
		polled := o.findPolled(one.Name, m.pod)
		node := polled.Node
		node.Zone = one.Placement.Host.Zone
		node.IsPodReady = one.PodReady
		node.ReadyFor = one.ReadyFor
		if polled.Err != nil {
			node.PollError = polled.Err.Error()
		}
		node.Host = cmp.Or(m.pod.host, m.claimHost).String()
		node.IsPending = !m.pod.isRunning
		node.Name, node.Stake, node.CannotRestart = one.Name, one.Stake, one.CannotRestart
		observation.Nodes = append(observation.Nodes, node)

		if one.CannotRestart != "" {
			report(conditions.ReasonKeysLost, one.CannotRestart)
		}
		if one.Failure.Message != "" && !a.Expects(one.Name, one.Failure) {
			report(one.Failure.Reason, one.Failure.Message)
		}
	}
	if !s.Spec.Hibernate && slices.ContainsFunc(s.Spec.Validators, v.lacksKeys) {
		observation.Progress = cmp.Or(observation.Progress, "waiting for keys")
	}

	before := w.message(v1alpha1.ConditionReady)
	w.status = conditions.Status(observation, w.status)
	w.status.LastHeartbeatTime = new(metav1.NewTime(o.pollTime.time()))
	if mutate := w.Mutation.Status; mutate != nil {
		mutate(&w.status)
	}
	if after := w.message(v1alpha1.ConditionReady); after != before {
		w.log("status", after)
	}
}

func (v *view) lacksKeys(desired v1alpha1.Validator) bool {
	return v.cluster.members[indexOf(desired.Name)].keys == keyPair{}
}
