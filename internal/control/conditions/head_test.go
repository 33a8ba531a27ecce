package conditions_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/rpc/message"
)

// If nodes with at most a third of the stake report false heights, the height in the status is one
// that an honest node has.
func TestConfirmedHeight(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		stakes := rapid.SliceOfN(rapid.Uint64Range(1, 9), 1, 7).Draw(rt, "stakes")
		o := healthyObservation(20, stakes...)
		var faulty, ready, total, honest uint64
		for i := range o.Nodes {
			total += stakes[i]
		}
		for i := range o.Nodes {
			s := o.Nodes[i].Status
			s.Height = rapid.Uint64Range(10, 20).Draw(rt, "height")
			if !rapid.Bool().Draw(rt, "ready") {
				s.Ready = false
				continue
			}
			ready += stakes[i]
			if 3*(faulty+stakes[i]) <= total && rapid.Bool().Draw(rt, "isFaulty") {
				faulty += stakes[i]
				s.Height = 1000
				continue
			}
			honest = max(honest, s.Height)
		}
		status := conditions.Status(o, v1alpha1.PosNetworkStatus{})
		if 3*ready <= total {
			return // the height cannot be confirmed
		}
		height := uint64(status.Height)
		if height > honest {
			rt.Fatalf("height %d, but the honest nodes have at most %d: %+v", height, honest, o.Nodes)
		}
		if !hasThirdAtHeight(o, stakes, total, height) || hasThirdAtHeight(o, stakes, total, height+1) {
			rt.Fatalf("height %d is not the greatest that more than a third of the stake report", height)
		}
	})
}

func hasThirdAtHeight(o conditions.Observation, stakes []uint64, total, height uint64) bool {
	var sum uint64
	for i, n := range o.Nodes {
		if n.Status.Ready && n.Status.Height >= height {
			sum += stakes[i]
		}
	}
	return 3*sum > total
}

func TestConfirmedHead(t *testing.T) {
	o := healthyObservation(15, 100, 40, 10)
	o.Nodes[2].Status.Height = 99
	o.Nodes[0].Status.Height = 14
	check := func(want string) {
		t.Helper()
		if n := conditions.ConfirmedHead(o.Nodes, o.Validators); n.Name != want {
			t.Errorf("the head is %s, want %s", n.Name, want)
		}
	}
	check("a") // b and c together have no third of the stake
	o.Validators = nil
	o.Nodes[1].Stake = 100 // without the chain's validators, the stakes of the spec count
	check("b")
	for i := range o.Nodes {
		o.Nodes[i].Status.Ready = false
	}
	check("c") // the greatest height, as no node has caught up
	if n := conditions.ConfirmedHead(nil, nil); n != nil {
		t.Errorf("the head of no nodes is %s", n.Name)
	}
}

func TestNodeHistory(t *testing.T) {
	var m conditions.NodeHistory
	var n conditions.Node
	at := func(seconds int, height uint64, step string) {
		n = conditions.Node{Status: &message.Status{Height: height, Step: step}}
		m.Record(&n, startTime.Add(time.Duration(seconds)*time.Second))
	}
	check := func(working int, claimed uint64) {
		t.Helper()
		want := startTime.Add(time.Duration(working) * time.Second)
		if working < 0 {
			want = time.Time{}
		}
		if !n.WorkingSince.Equal(want) || n.ClaimedHeight != claimed {
			t.Errorf("working since %v, claimed height %d, want %v and %d", n.WorkingSince, n.ClaimedHeight, want, claimed)
		}
	}
	at(0, 5, "idle")
	check(-1, 0)
	at(1, 5, "propose")
	check(1, 0)
	at(9, 5, "pause")
	check(1, 0)
	at(14, 6, "precommit") // another block
	check(14, 0)
	at(15, 6, "wait")
	check(-1, 5) // reported at 0 s
	at(20, 7, "idle")
	check(-1, 5)
	at(29, 9, "idle")
	check(-1, 5)
	at(30, 9, "prevote")
	check(30, 6) // reported at 15 s
	at(31, 2, "prevote")
	check(31, 0) // the node lost its disk
	n = conditions.Node{}
	m.Record(&n, startTime.Add(40*time.Second))
	check(-1, 0)
	at(46, 2, "prevote")
	check(46, 2)
}

func TestStallTimeout(t *testing.T) {
	var c v1alpha1.Consensus
	if p := conditions.StallTimeout(c); p != 30*time.Second {
		t.Errorf("%v for a fast network", p)
	}
	c.MinBlockInterval, c.ProposeTimeout.Duration = &metav1.Duration{Duration: time.Minute}, 5*time.Second
	if p := conditions.StallTimeout(c); p != 110*time.Second {
		t.Errorf("%v for a slow network", p)
	}
}

// Zeros are shown in the status, not omitted.
func TestZeroValuesInJSON(t *testing.T) {
	o := conditions.Observation{Time: startTime, Nodes: []conditions.Node{{Name: "a", Stake: 5}}}
	text, err := json.Marshal(conditions.Status(o, v1alpha1.PosNetworkStatus{}))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`"observedGeneration":0`, `"height":0`, `"onlineStake":0`, `"faultMargin":0`, `"evidence":0`, `"validators":1`, `"readyValidators":0`,
		`{"name":"a","stake":5,"effectiveStake":0,"online":false,"height":0,"drawn":0,"won":0,"missed":0,"evidence":0}`,
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %s", text, want)
		}
	}
}

func TestEvidenceCount(t *testing.T) {
	o := healthyObservation(15, 100, 50, 10)
	o.Nodes[0].Status.Evidence = 3
	o.Evidence = []message.Evidence{{Name: "b"}, {Name: "gone"}, {Name: "b"}}
	s := conditions.Status(o, v1alpha1.PosNetworkStatus{})
	if s.Evidence != 3 || s.ValidatorStatuses[1].Evidence != 2 || s.ValidatorStatuses[0].Evidence != 0 {
		t.Errorf("evidence %d, of a: %d, of b: %d", s.Evidence, s.ValidatorStatuses[0].Evidence, s.ValidatorStatuses[1].Evidence)
	}
	o = healthyObservation(15, 100, 50, 10)
	for i := range o.Nodes {
		o.Nodes[i].Status = nil
	}
	o.Validators = nil
	if s = conditions.Status(o, s); s.Evidence != 3 || s.ValidatorStatuses[1].Evidence != 2 {
		t.Errorf("with all nodes offline: evidence %d, of b: %d", s.Evidence, s.ValidatorStatuses[1].Evidence)
	}
}

// The API server limits the size of a message.
func TestMessageLength(t *testing.T) {
	o := healthyObservation(15, 100)
	o.Issues = []conditions.Issue{{Reason: "X", Message: strings.Repeat("é", 5000)}}
	for _, c := range conditions.Status(o, v1alpha1.PosNetworkStatus{}).Conditions {
		if len(c.Message) > 4096 || strings.ToValidUTF8(c.Message, "") != c.Message {
			t.Errorf("%s has a message of %d bytes, ending %q", c.Type, len(c.Message), c.Message[len(c.Message)-10:])
		}
	}
}
