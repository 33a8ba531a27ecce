package nettest

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// line is a node's report. Its times are seconds after the start of the step.
type line struct {
	since, busy float64
	waits       map[float64]float64 // the length by the end
}

// lines are those of the nodes that have a bandwidth. A nil line does not respond.
type lines map[string]*line

// measureLines makes an observation every ten seconds. The step starts after the first one.
func measureLines(t *testing.T, polls []lines) string {
	// The clocks of the nodes are wrong, and more precise than a status.
	nodeTime := func(seconds float64) message.Timestamp {
		return message.Timestamp(types.TimeOf(viewTime(time.Hour + 7 + time.Duration(seconds*float64(time.Second))).Time))
	}

	f := viewOf("")
	f.span().StartTime = nil
	for i := range f.Network.Spec.Validators {
		f.Network.Spec.Validators[i].Bandwidth = "1Mbit"
	}

	for i, poll := range polls {
		f.Time = viewTime(time.Duration(i) * 10 * time.Second).Time
		f.Nodes = map[string]Node{"alice": {Status: &message.Status{}}, "bob": {Status: &message.Status{Bandwidth: &message.Bandwidth{}}}}
		for name, l := range poll {
			if l == nil {
				delete(f.Nodes, name)
				continue
			}

			u := &message.Uplink{Since: nodeTime(l.since), Time: nodeTime(float64(10 * i)), BusySeconds: l.busy}
			for end, seconds := range l.waits {
				u.LongestWaits = append(u.LongestWaits, message.UplinkWait{End: nodeTime(end), Seconds: seconds})
			}
			f.Nodes[name] = Node{Status: &message.Status{Bandwidth: &message.Bandwidth{Uplink: u}}}
		}

		uplinkMeter(f).measure()
		f.span().StartTime = new(viewTime(0))

		// The operator restarts.
		stored, err := json.Marshal(f.status)
		*f.status = v1alpha1.PosTestStatus{}
		if err != nil || json.Unmarshal(stored, f.status) != nil {
			t.Fatalf("cannot store %s: %v", stored, err)
		}
	}

	u := f.span().BusiestUplink
	if u == nil {
		return "none"
	}
	return fmt.Sprintf("%s %.4g%% %v", u.Node, UsedPercent(u), u.LongestWait.Duration)
}

func TestBusiestUplink(t *testing.T) {
	type waits = map[float64]float64
	old := func(busy float64, w waits) *line { return &line{since: -100, busy: busy, waits: w} }

	for name, tt := range map[string]struct {
		polls []lines
		want  string
	}{
		"no bandwidth": {[]lines{{}, {}}, "none"},
		"only the step counts": {[]lines{
			{"alice": old(90, waits{-1: 9}), "bob": old(10, waits{-1: 9})},
			{"alice": old(92, waits{-1: 9, 5: 7}), "bob": old(13, waits{-1: 9, 4: 2, 8: 1})},
		}, "bob 30% 2s"},
		"another node takes the lead": {[]lines{
			{"alice": old(0, nil), "bob": old(0, nil)},
			{"alice": old(1, waits{3: 4}), "bob": old(5, nil)},
			{"alice": old(8, waits{15: 1}), "bob": old(6, nil)},
		}, "alice 40% 4s"},
		"a restart": {[]lines{
			{"bob": old(1, nil)}, {"bob": old(3, waits{5: 1})}, {"bob": nil}, {"bob": {since: 21, busy: 7, waits: waits{22: 2}}},
		}, "bob 30% 2s"},
		"a missed poll":          {[]lines{{"bob": old(1, nil)}, {"bob": nil}, {"bob": old(6, nil)}}, "bob 25% 0s"},
		"a bandwidth is added":   {[]lines{{}, {"bob": {since: 4, busy: 5}}}, "bob 50% 0s"},
		"no earlier response":    {[]lines{{"bob": nil}, {"bob": old(50, waits{-5: 3})}, {"bob": old(52, waits{-5: 3})}}, "bob 10% 0s"},
		"late polls":             {[]lines{{"bob": old(0, nil)}, {"bob": old(10, nil)}, {"bob": old(20.3, nil)}}, "bob 100% 0s"},
		"a counter that leaps":   {[]lines{{"bob": old(0, nil)}, {"bob": old(1e300, waits{1: -3})}}, "bob 100% 0s"},
		"a counter that shrinks": {[]lines{{"bob": old(9, nil)}, {"bob": old(-1e300, nil)}}, "bob 0% 0s"},
	} {
		if got := measureLines(t, tt.polls); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
