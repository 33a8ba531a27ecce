package converge_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
)

// movingLoop returns a network with replaceOnDrain. Each node has a host of its own, and that of a is cordoned.
func movingLoop(stakes ...uint64) *loop {
	l := newLoop(stakes...)
	l.ReplacesOnDrain = true
	l.Spec.Disruption.AllowQuorumLoss = new(true)
	l.Stored = &v1alpha1.PosNetwork{}
	l.Stored.Spec.Storage.KeepBlocks = new(int64(1000))
	l.Stored.Status.Height = 5000

	for i := range l.Validators {
		v := &l.Validators[i]
		place(v, "host-"+v.Name)
		v.Placement.HasOtherHost = true

		stake := int64(v.Stake)
		l.Stored.Spec.Validators = append(l.Stored.Spec.Validators, v1alpha1.Validator{Name: v.Name, Stake: stake})
		l.Stored.Status.ValidatorStatuses = append(l.Stored.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: v.Name, Stake: stake, EffectiveStake: stake, Online: true, Voting: true, Height: 5000, OldestBlock: 4001,
		})
	}
	cordon(l.node("a"))

	return l
}

func (l *loop) stored(name string) *v1alpha1.ValidatorStatus {
	return &l.Stored.Status.ValidatorStatuses[name[0]-'a']
}

func (l *loop) makeArchive(name string, oldest int64) {
	l.Stored.Spec.Validators[name[0]-'a'].Storage = &v1alpha1.StorageOverride{Archive: true}
	l.stored(name).OldestBlock = oldest
}

// evictable describes whom a budget lets go: "usual" is any one validator.
func evictable(b *converge.Budget) string {
	if b.MaxUnavailable > 0 && !b.IsClosed {
		return "usual"
	}
	return strings.Join(b.Drained, " ")
}

func TestMoves(t *testing.T) {
	four, seven, critical := []uint64{9, 9, 9, 9}, []uint64{9, 9, 9, 9, 9, 9, 9}, []uint64{20, 9, 9, 9}
	a := func(l *loop) *hosts.Placement { return &l.node("a").Placement }
	type result struct{ moved, evictable, progress string }

	for name, tt := range map[string]struct {
		stakes []uint64
		change func(*loop)
		want   result
	}{
		"a cordon":        {four, noChange, result{moved: "a", progress: "moving a off host host-a"}},
		"a full node":     {[]uint64{0, 9}, noChange, result{moved: "a"}},
		"no drain":        {four, func(l *loop) { a(l).Host.Taints = nil }, result{}},
		"another taint":   {four, func(l *loop) { taint(l.node("a"), "reserved") }, result{}},
		"no opt-in":       {four, func(l *loop) { l.ReplacesOnDrain = false }, result{evictable: "usual"}},
		"a pause":         {four, func(l *loop) { l.Spec.Paused = true }, result{evictable: "a"}},
		"an invalid spec": {four, func(l *loop) { l.IsFrozen = true }, result{evictable: "a"}},
		"only network disks": {four, func(l *loop) {
			for i := range l.Validators {
				l.Validators[i].Placement.Volume = hosts.MovableVolume
			}
		}, result{evictable: "usual"}},

		"a third of the stake": {critical, noChange, result{evictable: "a", progress: "needs its votes"}},
		"and no pause":         {critical, func(l *loop) { l.Spec.Disruption.AllowQuorumLoss = new(false) }, result{}},
		"and another is down":  {critical, func(l *loop) { takeDown(l.node("b")) }, result{}},
		"and another can move": {critical, func(l *loop) { cordon(l.node("b")) }, result{moved: "b"}},
		"two of them":          {[]uint64{9, 9, 9}, func(l *loop) { cordon(l.node("b")) }, result{evictable: "a"}},
		"an unknown volume":    {four, func(l *loop) { a(l).Volume = hosts.UnknownVolume }, result{progress: "cannot be read"}},
		"one network disk":     {four, func(l *loop) { a(l).Volume = hosts.MovableVolume }, result{evictable: "a", progress: "not local"}},
		"a silent host":        {four, func(l *loop) { a(l).Host.Health = hosts.Silent }, result{evictable: "a", progress: "not ready"}},
		"no other host":        {four, func(l *loop) { a(l).HasOtherHost = false }, result{evictable: "a", progress: "no other host"}},
		"it is leaving":        {four, func(l *loop) { l.node("a").IsLeaving = true }, result{evictable: "a", progress: "leaving"}},
		"a ban": {four, func(l *loop) {
			l.stored("a").Staking.State = v1alpha1.ValidatorBanned
		}, result{evictable: "a", progress: "banned"}},
		"its pod would return": {four, func(l *loop) {
			a(l).Pod.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		}, result{evictable: "a", progress: "tolerates"}},

		"the only node":    {[]uint64{9}, noChange, result{progress: "has the chain"}},
		"the only archive": {four, func(l *loop) { l.makeArchive("a", 1) }, result{progress: "has blocks 1 to 5000"}},
		"a second archive": {four, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 1)
		}, result{moved: "a"}},
		"that began later": {four, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 100)
		}, result{progress: "has blocks 1 to 99"}},
		"that is down": {seven, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 1)
			takeDown(l.node("b"))
		}, result{progress: "has blocks 1 to 5000"}},

		"the quorum needs it for now": {four, func(l *loop) { takeDown(l.node("b")) }, result{progress: "to be online: b"}},
		"the quorum does not":         {seven, func(l *loop) { takeDown(l.node("b")) }, result{moved: "a"}},
		"replace would see a risk":    {four, func(l *loop) { l.stored("b").Voting = false }, result{progress: "to be online"}},
		"the last move is under way": {seven, func(l *loop) {
			takeDown(l.node("b"))
			l.node("b").HasNewVolume = true
		}, result{progress: "b to catch up"}},
		"a test":              {four, func(l *loop) { l.HasTest = true }, result{progress: "the test"}},
		"a fault":             {four, func(l *loop) { l.HasFaults = true }, result{progress: "the faults"}},
		"its key is lost":     {four, func(l *loop) { l.node("a").CannotRestart = "no key" }, result{progress: "repair of a"}},
		"another key is lost": {four, func(l *loop) { l.node("b").CannotRestart = "no key" }, result{progress: "repair of b"}},
		"it does not respond": {four, func(l *loop) { l.node("a").Online = false }, result{progress: "its pod to be online"}},
		"a newer manifest":    {four, func(l *loop) { l.Stored.Generation++ }, result{progress: "a current status"}},
		"an old status":       {four, func(l *loop) { l.Stored.Status.LastHeartbeatTime = &metav1.Time{} }, result{progress: "current status"}},
		"a rollout":           {seven, func(l *loop) { outdate(l.State) }, result{progress: "the restart of b"}},
		"it could be jailed":  {four, func(l *loop) { l.Jails = true }, result{progress: "excuse the absence of a"}},

		"it has just been evicted": {four, func(l *loop) { evict(l.node("a")) }, result{progress: "its last process has ended"}},
		"one that is down comes first": {seven, func(l *loop) {
			evict(l.node("b"))
			l.node("b").Placement.Pod.Age = 2 * time.Minute
		}, result{moved: "b"}},
		"two that are down do not wait for each other": {seven, func(l *loop) {
			for _, v := range []*converge.Validator{l.node("a"), l.node("b")} {
				evict(v)
				v.HasNewVolume = true
				v.Placement.Pod.Age = 2 * time.Minute
			}
		}, result{moved: "b"}},
		"an interrupted move continues": {four, func(l *loop) {
			cordon(l.node("b"))
			l.node("b").VolumeLoss = "deleted"
		}, result{moved: "b"}},
	} {
		l := movingLoop(tt.stakes...)
		tt.change(l)

		l.step()
		if early := l.stepAfter(10*time.Second - 1); early.Move != nil {
			t.Errorf("%s: %v moves before the budget is known to be in force", name, early.Move)
		}

		actions := l.stepAfter(1)
		got := result{strings.Join(actions.Move, " "), evictable(actions.Budget), strings.Join(actions.Progress, "; ")}
		if strings.Contains(got.progress, tt.want.progress) {
			got.progress = tt.want.progress
		}
		if got != tt.want {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, tt.want)
		}

		if b := actions.Budget; b.NonCritical+len(b.Drained) != len(tt.stakes) {
			t.Errorf("%s: the budget %+v does not count each node", name, b)
		}
		if actions.WithholdStakeChanges(); actions.Move != nil {
			t.Errorf("%s: %v moves without a budget", name, actions.Move)
		}
	}
}

func TestNothingLetsTheOnlyArchiveGo(t *testing.T) {
	for name, change := range map[string]func(*loop){
		"a failed probe":   func(l *loop) { l.node("a").PodReady = false },
		"an unread volume": func(l *loop) { l.node("a").Placement.Volume = hosts.UnknownVolume },
		"an unready host":  func(l *loop) { l.node("a").Placement.Host.Health = hosts.NotReady },
		"a pause":          func(l *loop) { l.Spec.Paused = true },
		"an invalid spec":  func(l *loop) { l.IsFrozen = true },
	} {
		l := movingLoop(9, 9, 9, 9)
		l.makeArchive("a", 1)
		change(l)

		if b := l.step().Budget; !b.IsClosed {
			t.Errorf("%s: the budget is %+v", name, b)
		}
	}
}

// The view still shows the pod as online, but no longer the cordon.
func TestMovedValidatorStaysInMaintenance(t *testing.T) {
	l := movingLoop(9, 9, 9, 9)
	l.Jails = true
	l.step()

	l.pool("a").Maintenance = true
	if a := l.stepAfter(10 * time.Second); len(a.Move) != 1 {
		t.Fatalf("no node moves: %v", a.Progress)
	}

	l.node("a").Placement.Host.Taints = nil
	outcome{}.check(t, l.step())
}

func TestObstacleRestartsTheDelayOfAMove(t *testing.T) {
	l := movingLoop(9, 9, 9, 9)
	l.step()

	l.HasFaults = true
	l.stepAfter(time.Minute)

	l.HasFaults = false
	if a := l.stepAfter(time.Second); a.Move != nil {
		t.Errorf("%v moves right after a fault", a.Move)
	}
}

func TestStatusWithoutVotersAllowsNoReplacement(t *testing.T) {
	l := movingLoop(9, 9, 9, 9)
	l.Stored.Status.LastHeartbeatTime = &metav1.Time{Time: l.Time}
	for _, v := range l.Validators {
		l.stored(v.Name).Voting = false
	}

	if r, _ := converge.NewReplacement(l.Stored, "a"); r.Risk() == "" {
		t.Error("nodes that only respond count as voters")
	}
}
