package nettest_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/nettest"
)

func TestOrdersOfTheLoad(t *testing.T) {
	p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a, for: 1s}]")
	want := func(stops bool) {
		t.Helper()
		if o := p.orders; !o.Load || o.StopLoad != stops {
			t.Errorf("in step %q, the orders are %+v, want StopLoad %v", p.result.Step, o, stops)
		}
	}

	p.request("a")
	want(false)
	p.begin("a")
	want(false)
	p.request("final check")
	want(true)
	p.begin("final check")
	want(true)
}

func TestOrdersAreEmptyWithoutANetwork(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, stop: [dave]}]")
	p.begin("a")

	if p.orders.Load {
		t.Error("a test without a load orders one")
	}
	if got := p.compiled.Orders(p.result, nil); !reflect.DeepEqual(got, nettest.Orders{}) {
		t.Errorf("the orders are %+v", got)
	}
}

// An edit follows the start of its step, unless the faults may need it.
func TestOrdersHaveAnEditOnce(t *testing.T) {
	const addsEve = "apply: {validators: [{name: eve, stake: 1}]}"

	for step, isEarly := range map[string]bool{
		"apply: {image: new}":                 false,
		"apply: {image: new}, stop: [dave]":   false,
		"apply: {image: new}, censor: [dave]": true,
		addsEve + ", stop: [dave]":            false,
		addsEve + ", stop: [eve]":             true,
	} {
		p := newPollFixture(t, "steps: [{name: a, "+step+"}]")
		p.request("a")
		if got := p.orders.Edit != nil; got != isEarly {
			t.Errorf("%s: before the start, the edit is %q", step, p.orders.Edit)
		}

		if !isEarly {
			p.begin("a")
		}
		if got, want := string(p.orders.Edit), string(p.test.Spec.Steps[0].Apply.Raw); got != want {
			t.Errorf("%s: the edit is %q, want %q", step, got, want)
		}
		if again := p.compiled.Orders(p.result, p.PosNetwork); again.Edit != nil {
			t.Errorf("%s: the edit is ordered again", step)
		}
	}
}

func TestOrdersHoldAnEditBackUntilTheLastOneIsRolledOut(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, apply: {image: new}, for: 1s}, {name: b, apply: {image: newer}, censor: [dave]}]")
	p.change = rollout("RollingOut")
	p.request("b")
	if p.orders.Edit != nil {
		t.Errorf("during a rollout, the edit is %s", p.orders.Edit)
	}

	p.change = nil
	p.poll(pollInterval)
	if p.Spec.Image != "newer" {
		t.Errorf("after the rollout, the image is %q", p.Spec.Image)
	}
}

func TestOrdersWipeANodeOnce(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, wipe: [dave]}]")
	dave := []string{"dave"}

	p.request("a")
	if !slices.Equal(p.orders.Wipe, dave) || !slices.Equal(p.orders.Stop, dave) {
		t.Errorf("at first, the orders are %+v", p.orders)
	}

	nettest.RecordWipe(p.result, "dave")
	nettest.RecordWipe(p.result, "dave")
	if o := p.compiled.Orders(p.result, p.PosNetwork); len(o.Wipe) != 0 || !slices.Equal(p.step().Wiped, dave) {
		t.Errorf("after the wipe of %v, the orders are %+v", p.step().Wiped, o)
	}

	p.begin("a")
	if len(p.orders.Stop) != 0 {
		t.Errorf("after the start of the step, %v must not run", p.orders.Stop)
	}
}
