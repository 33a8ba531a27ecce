package converge_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
)

func TestAdviceOnDrainOfOnlyHost(t *testing.T) {
	l := newLoop(9, 9)
	l.drain("xx", "a")
	outcome{progress: "if the host keeps its disks, hibernate the network with spec.hibernate"}.check(t, l.step())

	l.Spec.Hibernate = true
	outcome{stop: "a b"}.check(t, l.step())
}

func TestAdviceOnDrainThatPausesChain(t *testing.T) {
	l := fourValidators()
	l.drain("xxyz", "a")
	outcome{progress: "the chain would pause: to allow this, set spec.disruption.allowQuorumLoss to true"}.check(t, l.step())

	*l.Spec.Disruption.AllowQuorumLoss = true
	if budget := l.step().Budget; !slices.Equal(budget.Drained, []string{"b"}) {
		t.Errorf("the budget %+v does not allow the eviction of b", budget)
	}
}

func TestAdviceOnLastProposer(t *testing.T) {
	l := &loop{State: grownState(1), policy: converge.Cluster}
	*l.Spec.Disruption.AllowQuorumLoss = false
	l.node("a").Applied = false
	l.node("a").Pod = converge.PodOld

	l.step()
	outcome{blocker: "the new validators cannot propose yet"}.check(t, l.stepAfter(time.Minute))

	*l.Spec.Disruption.AllowQuorumLoss = true
	outcome{release: "a"}.check(t, l.step())
}

func TestAdviceOnRolloutWithoutQuorum(t *testing.T) {
	l := pendingRollout()
	l.node("b").CountsForQuorum = false
	l.node("c").CountsForQuorum = false

	l.step()
	outcome{blocker: "To restart all at once, set spec.hibernate to true and back to false"}.check(t, l.stepAfter(15*time.Minute))

	l.Spec.Hibernate = true
	a := l.step()
	outcome{stop: "a b c d"}.check(t, a)
	if slices.ContainsFunc(l.Validators, a.Holds) {
		t.Fatal("a validator keeps its old template")
	}

	for i := range l.Validators {
		update(&l.Validators[i])
	}
	l.Spec.Hibernate = false
	outcome{}.check(t, l.step())
}

func TestAdviceOnVolumesAtRisk(t *testing.T) {
	for advice, field := range map[string]func(*loop) *bool{
		"and set spec.hibernate to false": func(l *loop) *bool { return &l.Spec.Hibernate },
		"set spec.paused to false":        func(l *loop) *bool { return &l.Spec.Paused },
	} {
		l := movingLoop(four...)
		*field(l) = true
		if risks := l.step().Risks; len(risks) != 1 || !matches(risks[0].Message, advice) {
			t.Fatalf("the risks %v lack %q", risks, advice)
		}

		*field(l) = false
		movesA.check(t, l)
	}
}
