package converge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/node/rpc/message"
)

// movingLoop returns a network with replaceOnDrain. Each node has a host of its own, and that of a is cordoned.
func movingLoop(stakes ...uint64) *loop {
	l := newLoop(stakes...)
	l.ReplacesOnDrain = true
	l.Spec.Disruption.AllowQuorumLoss = new(true)
	l.Stored = &v1alpha1.PosNetwork{}
	l.Stored.Spec.Storage.KeepBlocks = new(int64(1000))
	l.Spec.Storage = l.Stored.Spec.Storage
	l.Stored.Status.Height = 5000

	for i := range l.Validators {
		v := &l.Validators[i]
		place(v, "host-"+v.Name)
		v.Successor = hosts.Successor{Fits: true, FitsWithDesiredTemplate: true}
		v.Height, v.OldestBlock, v.ExecutedFrom = 5000, 4001, 5000
		v.Backfill = &message.Backfill{}

		stake := int64(v.Stake)
		l.Stored.Spec.Validators = append(l.Stored.Spec.Validators, v1alpha1.Validator{Name: v.Name, Stake: stake})
		l.Stored.Status.ValidatorStatuses = append(l.Stored.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: v.Name, Stake: stake, EffectiveStake: stake, Online: true, Voting: true,
			Height: 5000, OldestBlock: 4001, ExecutedFrom: 5000,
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
	l.Spec.Validators = l.Stored.Spec.Validators
	l.node(name).OldestBlock = uint64(oldest)
}

// evictable describes whom a budget lets go: "usual" is any one validator.
func evictable(b *converge.Budget) string {
	if b.MaxUnavailable > 0 && !b.IsClosed {
		return "usual"
	}
	return strings.Join(b.Drained, " ")
}

var four, seven, critical = []uint64{9, 9, 9, 9}, []uint64{9, 9, 9, 9, 9, 9, 9}, []uint64{20, 9, 9, 9}

var noHost = hosts.Successor{Obstacle: "no other host", Remedy: "add one"}

func (l *loop) placeOf(name string) *hosts.Placement { return &l.node(name).Placement }

// beginOthersAt sets the oldest block of all nodes but a.
func (l *loop) beginOthersAt(oldest uint64, backfill *message.Backfill) {
	for i := 1; i < len(l.Validators); i++ {
		l.Validators[i].OldestBlock = oldest
		l.Validators[i].Backfill = backfill
	}
}

// executeOthersFrom lets all nodes but a have backfilled the blocks before one.
func (l *loop) executeOthersFrom(height uint64) {
	for i := range l.Validators {
		l.Validators[i].ExecutedFrom = height
	}
	l.node("a").ExecutedFrom = l.node("a").OldestBlock
}

// partition orders a fault with groups such as "abc" and "d".
func (l *loop) partition(groups ...string) {
	l.VotingGroups = func(without string) map[string]int {
		numbers := map[string]int{}
		for i, group := range groups {
			for _, name := range group {
				numbers[string(name)] = i + 1
			}
		}
		delete(numbers, without)
		return numbers
	}
}

func (l *loop) leaveBehind(name string, hasExited bool) {
	evict(l.node(name))
	l.placeOf(name).Host = hosts.Host{Name: "host-" + name, Health: hosts.Gone}
	l.placeOf(name).HasExited = hasExited
}

// moveResult is what a step does when a move could begin. report is a part of its progress or its risks.
type moveResult struct {
	moved, evictable, report string
	isAtRisk                 bool
}

type moveCases map[string]struct {
	stakes []uint64
	change func(*loop)
	want   moveResult
}

// run checks each case with the validators in both orders.
func (cases moveCases) run(t *testing.T) {
	for name, tt := range cases {
		for _, isReversed := range []bool{false, true} {
			l := movingLoop(tt.stakes...)
			tt.change(l)
			if isReversed {
				slices.Reverse(l.Validators)
			}
			t.Run(name, func(t *testing.T) { tt.want.check(t, l) })
		}
	}
}

func (want moveResult) check(t *testing.T, l *loop) {
	l.step()
	if early := l.stepAfter(10*time.Second - 1); early.Move != nil {
		t.Errorf("%v moves before the budget is known to be in force", early.Move)
	}

	a := l.stepAfter(1)
	got := moveResult{strings.Join(a.Move, " "), evictable(a.Budget), fmt.Sprint(a.Progress, a.Risks), len(a.Risks) > 0}
	if strings.Contains(got.report, want.report) {
		got.report = want.report
	}
	if got != want {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}

	b := a.Budget
	if holdsAll := b.HoldsUnready || b.IsClosed; b.NonCritical+len(b.Drained) != len(l.Validators) || holdsAll == (want.evictable == "usual") {
		t.Errorf("the budget %+v does not hold each node", b)
	}
	if len(a.Move) > 0 && len(a.Release) > 0 {
		t.Errorf("%v restarts during the move", a.Release)
	}
	if a.WithholdStakeChanges(); a.Move != nil {
		t.Errorf("%v moves without a budget", a.Move)
	}
}

var movesA = moveResult{moved: "a"}

func waitsFor(report string) moveResult { return moveResult{report: report} }

func TestWhoLeavesADrainingHost(t *testing.T) {
	moveCases{
		"a cordon":          {four, noChange, moveResult{moved: "a", report: "moving a off host host-a"}},
		"a full node":       {[]uint64{0, 9}, noChange, movesA},
		"a failed probe":    {four, func(l *loop) { l.node("a").CountsForQuorum, l.node("a").PodReady = false, false }, movesA},
		"a ban":             {four, func(l *loop) { l.stored("a").Staking.State = v1alpha1.ValidatorBanned }, movesA},
		"a rollout":         {seven, func(l *loop) { outdate(l.State) }, movesA},
		"the smaller stake": {[]uint64{9, 8, 9, 9}, func(l *loop) { cordon(l.node("b")) }, moveResult{moved: "b"}},
		"no drain":          {four, func(l *loop) { l.placeOf("a").Host.Taints = nil }, moveResult{}},
		"another taint":     {four, func(l *loop) { taint(l.node("a"), "reserved") }, moveResult{}},
		"no opt-in":         {four, func(l *loop) { l.ReplacesOnDrain = false }, moveResult{evictable: "usual"}},
		"one network disk":  {four, func(l *loop) { l.placeOf("a").Volume = hosts.MovableVolume }, moveResult{evictable: "a"}},
		"only network disks": {four, func(l *loop) {
			for i := range l.Validators {
				l.Validators[i].Placement.Volume = hosts.MovableVolume
			}
		}, moveResult{evictable: "usual"}},

		"a pause":      {four, func(l *loop) { l.Spec.Paused = true }, moveResult{evictable: "a", report: "spec.paused", isAtRisk: true}},
		"a suspension": {four, func(l *loop) { l.Spec.Hibernate = true }, moveResult{evictable: "usual", report: "host-a", isAtRisk: true}},
		"no budgets":   {four, func(l *loop) { l.LacksBudgets = true }, moveResult{moved: "a", isAtRisk: true}},

		"a third of the stake": {critical, noChange, moveResult{evictable: "a", report: "a --accept-risk", isAtRisk: true}},
		"and no pause":         {critical, func(l *loop) { l.Spec.Disruption.AllowQuorumLoss = new(false) }, waitsFor("a --accept-risk")},
		"and another is down":  {critical, func(l *loop) { takeDown(l.node("b")) }, moveResult{isAtRisk: true}},
		"and another can move": {critical, func(l *loop) { cordon(l.node("b")) }, moveResult{moved: "b", isAtRisk: true}},
		"two of them": {
			[]uint64{9, 9, 9}, func(l *loop) { cordon(l.node("b")) }, moveResult{evictable: "a", report: "uncordon host-a", isAtRisk: true},
		},
		"a third during a jail term": {four, func(l *loop) { jailLast(l.State) }, waitsFor("settled")},
	}.run(t)
}

func TestWhatAMoveWaitsFor(t *testing.T) {
	moveCases{
		"an invalid spec":      {four, func(l *loop) { l.IsFrozen = true }, waitsFor("cannot be applied")},
		"an unknown volume":    {four, func(l *loop) { l.placeOf("a").Volume = hosts.UnknownVolume }, waitsFor("cannot be read")},
		"no other host":        {four, func(l *loop) { l.node("a").Successor = noHost }, waitsFor("no other host: add one")},
		"a new selector":       {four, func(l *loop) { l.node("a").Successor.Fits = false }, movesA},
		"that matches no host": {four, func(l *loop) { l.node("a").Successor.FitsWithDesiredTemplate = false }, moveResult{}},
		"that has yet to work": {seven, func(l *loop) {
			l.node("a").Successor.Fits = false
			takeDown(l.node("b"))
			l.node("b").IsReleased = true
		}, moveResult{}},
		"it is leaving": {four, func(l *loop) { l.node("a").IsLeaving = true }, waitsFor("leaving")},
		"its pod would return": {four, func(l *loop) {
			l.placeOf("a").Pod.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		}, waitsFor("tolerates")},

		"the quorum needs it for now": {four, func(l *loop) { takeDown(l.node("b")) }, waitsFor("too few")},
		"the quorum does not":         {seven, func(l *loop) { takeDown(l.node("b")) }, movesA},
		"another is about to stop":    {four, func(l *loop) { l.node("b").IsStopped = true }, waitsFor("too few")},
		"replace would see a risk":    {four, func(l *loop) { l.stored("b").Voting = false }, waitsFor("too few")},
		"the last move is under way": {seven, func(l *loop) {
			takeDown(l.node("b"))
			l.node("b").HasNewVolume = true
		}, waitsFor("b must first")},
		"its node backfills": {seven, func(l *loop) {
			l.node("b").Backfill.Active = true
			l.node("b").HasNewVolume = true
		}, waitsFor("b must first")},
		"a fault keeps its node away": {seven, func(l *loop) {
			l.partition("acdefg", "b")
			l.node("b").CountsForQuorum = false
			l.node("b").HasNewVolume = true
		}, movesA},

		"a test": {four, func(l *loop) { l.HasTest = true }, waitsFor("PosTest")},
		"that has stopped it": {four, func(l *loop) {
			evict(l.node("a"))
			l.HasTest, l.node("a").IsStopped = true, true
		}, moveResult{isAtRisk: true}},
		"a harmless fault":         {four, func(l *loop) { l.partition("abcd") }, movesA},
		"a fault of its own":       {four, func(l *loop) { l.partition("a", "bcd") }, movesA},
		"a fault of another":       {four, func(l *loop) { l.partition("abc", "d") }, waitsFor("fault clear")},
		"that the quorum can bear": {seven, func(l *loop) { l.partition("abcdef", "g") }, movesA},

		"its key is lost":       {four, func(l *loop) { l.node("a").CannotRestart = "no key" }, waitsFor("no key")},
		"another key is lost":   {four, func(l *loop) { l.node("b").CannotRestart = "no key" }, waitsFor("b has lost")},
		"a newer manifest":      {four, func(l *loop) { l.Stored.Generation++ }, waitsFor("a current status")},
		"an old status":         {four, func(l *loop) { l.Stored.Status.LastHeartbeatTime = &metav1.Time{} }, waitsFor("a current status")},
		"it could be jailed":    {four, func(l *loop) { l.Jails = true }, waitsFor("excuse the absence of a")},
		"nothing can excuse it": {four, func(l *loop) { l.Jails, l.HasAuthority = true, false }, waitsFor("authority")},
	}.run(t)
}

func TestMoveKeepsACopyOfEachBlock(t *testing.T) {
	idle := &message.Backfill{}

	moveCases{
		"the only node":    {[]uint64{9}, noChange, waitsFor("has the chain")},
		"the only archive": {four, func(l *loop) { l.makeArchive("a", 1) }, waitsFor("has blocks 1 to 5000")},
		"a second archive": {four, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 1)
		}, movesA},
		"that began later": {four, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 100)
		}, waitsFor("has blocks 1 to 99")},
		"that is down": {seven, func(l *loop) {
			l.makeArchive("a", 1)
			l.makeArchive("b", 1)
			takeDown(l.node("b"))
		}, waitsFor("has blocks 1 to 5000")},

		"blocks beyond keepBlocks": {four, func(l *loop) { l.node("a").OldestBlock = 3000 }, movesA},
		"one block within it":      {four, func(l *loop) { l.beginOthersAt(4002, idle) }, waitsFor("has blocks 4001 to 4001")},
		"and a third of the stake": {critical, func(l *loop) { l.beginOthersAt(4002, idle) }, waitsFor("has blocks 4001 to 4001")},
		"that no node has": {four, func(l *loop) {
			l.beginOthersAt(4500, idle)
			l.node("a").OldestBlock = 4500
		}, movesA},
		"the others lack space": {four, func(l *loop) { l.beginOthersAt(4500, &message.Backfill{Obstacle: "no space"}) }, waitsFor("no space")},
		"all lack space": {four, func(l *loop) {
			l.beginOthersAt(4600, idle)
			l.node("a").OldestBlock = 4590
			for i := range l.Validators {
				l.Validators[i].LacksSpace = true
			}
		}, waitsFor("has blocks 4590 to 4599")},
		"the others omit their backfill": {four, func(l *loop) { l.beginOthersAt(4500, nil) }, waitsFor("has blocks 4001 to 4499")},

		"the events of one block": {four, func(l *loop) { l.executeOthersFrom(4002) }, waitsFor("events of blocks 4001 to 4001")},
		"with a third":            {critical, func(l *loop) { l.executeOthersFrom(4002) }, waitsFor("events of blocks 4001 to 4001")},
		"the newest block":        {four, func(l *loop) { l.node("a").Height++ }, waitsFor("no other node has block 5001")},
	}.run(t)
}

func TestMoveDoesNotChaseTheNewestBlock(t *testing.T) {
	l := movingLoop(four...)
	l.node("a").Height++
	l.step()

	for i := range l.Validators {
		l.Validators[i].Height++
	}
	if a := l.stepAfter(10 * time.Second); len(a.Move) != 1 {
		t.Errorf("got %v", a.Progress)
	}
}

func TestMoveNeedsTheEndOfTheOldProcess(t *testing.T) {
	moveCases{
		"a silent host":            {four, func(l *loop) { l.placeOf("a").Host.Health = hosts.Silent }, waitsFor("could outlive")},
		"it has just been evicted": {four, func(l *loop) { evict(l.node("a")) }, waitsFor("could outlive")},
		"a deleted Node":           {four, func(l *loop) { l.leaveBehind("a", false) }, moveResult{}},
		"after a reported exit":    {four, func(l *loop) { l.leaveBehind("a", true) }, movesA},
		"with a third":             {critical, func(l *loop) { l.leaveBehind("a", true) }, moveResult{}},
		"one that is down comes first": {seven, func(l *loop) {
			evict(l.node("b"))
			l.placeOf("b").Pod.Age = 2 * time.Minute
		}, moveResult{moved: "b"}},
		"two that are down do not wait for each other": {seven, func(l *loop) {
			for _, name := range []string{"a", "b"} {
				l.leaveBehind(name, true)
				l.node(name).HasNewVolume = true
			}
		}, movesA},
		"an interrupted move continues": {four, func(l *loop) {
			cordon(l.node("b"))
			l.node("b").VolumeLoss = "deleted"
		}, moveResult{moved: "b"}},
	}.run(t)
}

func TestMoveDoesNotAskForTheEndOfAHarmlessFault(t *testing.T) {
	l := movingLoop(four...)
	l.HasFaults = true
	l.partition("abcd")
	movesA.check(t, l)

	l.step()
	if progress := fmt.Sprint(l.stepAfter(10 * time.Second).Progress); strings.Contains(progress, "fault clear") {
		t.Error(progress)
	}
}

func TestStopsOfATestEndNoDrain(t *testing.T) {
	l := movingLoop(four...)
	l.HasTest = true
	for _, name := range []string{"a", "b"} {
		l.node(name).IsStopped = true
	}

	outcome{stop: "b", progress: "a is not stopped"}.check(t, l.step())
}

func TestSilentNodeMovesOnlyIfItsHostStaysReady(t *testing.T) {
	l := movingLoop(four...)
	l.node("a").CountsForQuorum, l.node("a").Height = false, 0
	l.step()

	if early, due := l.stepAfter(hosts.NoticeTime-1), l.stepAfter(1); len(early.Move) > 0 || len(due.Move) != 1 {
		t.Errorf("first %v moves, and then %v", early.Move, due.Move)
	}
}

// Without its pod, nothing would hold up the drain.
func TestHolderKeepsItsPod(t *testing.T) {
	cases := stepCases{
		"a fault": {func(l *loop) { l.node("a").IsStopped = true }, outcome{}},
		"an edit that it tolerates": {func(l *loop) {
			outdate(l.State)
			l.placeOf("a").Pod.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		}, outcome{}},
		"an edit that repairs it": {func(l *loop) {
			outdate(l.State)
			crash(l.node("a"))
			l.node("a").PodRunning = true
		}, outcome{}},
	}

	cases.run(t, func() *loop { return movingLoop(9) })
	cases.run(t, func() *loop { return defaultLoop(9) })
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

		if b := l.step().Budget; !b.HoldsUnready || evictable(b) != "" {
			t.Errorf("%s: the budget is %+v", name, b)
		}
	}
}

// The view still shows that the pod counts, but no longer the cordon.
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

	l.HasTest = true
	l.stepAfter(time.Minute)

	l.HasTest = false
	if a := l.stepAfter(time.Second); a.Move != nil {
		t.Errorf("%v moves right after a test", a.Move)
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
