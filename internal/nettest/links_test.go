package nettest_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// newRegionFixture returns a network with regions. While carolIgnores is true, carol runs a program that does not know them.
func newRegionFixture(t *testing.T, carolIgnores *bool) *pollFixture {
	t.Helper()

	p := newPollFixture(t, "steps: [{name: a}]")
	for i := range p.Spec.Validators {
		p.Spec.Validators[i].Region = "europe"
	}

	p.change = func(_ *network, o *nettest.Observation) {
		for name, node := range o.Nodes {
			if name != "carol" || !*carolIgnores {
				node.Status.Regions = &message.Regions{Own: "europe", Hash: "current"}
			}
		}
	}
	return p
}

func TestTestDoesNotBeginWhileANodeIgnoresTheRegions(t *testing.T) {
	p := newRegionFixture(t, new(true))

	p.poll(pollInterval)
	p.want("Error: .*carol")
}

func TestTestWaitsForARolloutThatReplacesANodeWithoutRegions(t *testing.T) {
	carolIgnores := true
	p := newRegionFixture(t, &carolIgnores)
	p.setCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "restarting")
	p.setCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, "restarting")

	p.poll(pollInterval)
	p.want("Waiting: ")

	carolIgnores = false
	p.setCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "")
	p.setCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, "")
	p.poll(pollInterval)
	p.want(`Running: step "a"`)
}

func TestTestEndsWhenANodeBeginsToIgnoreTheRegions(t *testing.T) {
	carolIgnores := false
	p := newRegionFixture(t, &carolIgnores)
	p.begin("a")

	carolIgnores = true
	p.poll(pollInterval)
	p.want("Error: .*carol")
}

func TestTestDoesNotBeginWhileANodeIgnoresTheBandwidths(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.Spec.Validators[0].Bandwidth = "20Mbit"
	p.change = func(_ *network, o *nettest.Observation) {
		for name, node := range o.Nodes {
			node.Status.Regions = &message.Regions{}
			if name != "carol" {
				node.Status.Bandwidth = &message.Bandwidth{Hash: "current"}
			}
		}
	}

	p.poll(pollInterval)
	p.want("Error: .*: carol;")
}

func TestStepWaitsUntilTheNodesApplyItsBandwidth(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1s}, {name: b, apply: {validators: [{name: carol, bandwidth: 2Mbit}]}}]")
	var applied *message.Uplink
	p.change = func(_ *network, o *nettest.Observation) {
		for _, node := range o.Nodes {
			node.Status.Regions, node.Status.Bandwidth = &message.Regions{}, &message.Bandwidth{}
		}
		o.Nodes["carol"].Status.Bandwidth.Uplink = applied
	}
	p.begin("a")

	for i := range p.Spec.Validators {
		if p.Spec.Validators[i].Name == "carol" {
			p.Spec.Validators[i].Bandwidth = "2Mbit"
		}
	}
	for range 8 {
		p.poll(time.Second)
	}
	if p.test.Status.Steps[1].StartTime != nil {
		t.Fatal("the step has begun with the old bandwidth")
	}

	applied = &message.Uplink{BitsPerSecond: 2e6}
	p.poll(pollInterval)
	if p.test.Status.Steps[1].StartTime == nil {
		t.Error("the step has not begun with the new bandwidth")
	}
}
