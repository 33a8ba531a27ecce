package nettest

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestInputsKeepStatesAcrossStepsButNotCounters(t *testing.T) {
	const steps = `{until: "blocks > pool"}, {name: later, until: "lag > maxRound"}`
	overall := func(f viewFixture) {
		f.test.always = viewExpression("blocks > height")
		f.status.Network.Overall = &v1alpha1.TestStepStatus{StartTime: f.now()}
		inputLog(f).observe(variables{view: f.view}.of(f.status.Network.Overall, true))
	}

	viewCases[string]{
		{"a later step reads states from now on", viewOf(steps).read(), "blocks/step pool/ lag/"},
		{"it has its own counters", viewOf(steps).read().begin().read(), "pool/ lag/ maxRound/step"},
		{"spec.always has its own, too", viewOf(steps).with(overall).read(), "blocks/test height/ blocks/step pool/ lag/"},
		{"they outlast a step", viewOf(steps).with(overall).begin(), "blocks/test height/"},
		{"a latency", viewOf(`{until: "load.p50 > duration('9s')"}`).latency(0, time.Second, 1).read(), "load.p50/step"},
		{"an unknown latency", viewOf(`{until: "load.p50 > duration('9s')"}`).latency(0, 0, 0).read(), ""},
	}.expect(t, func(f viewFixture) string {
		var list []string
		for _, input := range f.status.Network.Inputs {
			list = append(list, input.Name+"/"+input.Scope)
		}
		return strings.Join(list, " ")
	})
}

func TestInputsKeepTheFirstAndTheLastChange(t *testing.T) {
	f := viewOf(`{until: "pool > 9"}`).pools(1, 2, 3, 3, 4, 4) // from second and height 21 on

	want := []v1alpha1.TestedInput{{
		Name: "pool", Value: "4", Time: viewTime(25 * time.Second), Height: 25, ReadTime: viewTime(26 * time.Second), Changes: 3,
		First: "1", FirstChangeTime: new(viewTime(22 * time.Second)),
		Previous: "3", PreviousTime: new(viewTime(24 * time.Second)),
	}}
	if got := f.status.Network.Inputs; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
