package faultfile_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var (
	end    = time.Unix(1_700_000_000, 0)
	nodes  = []string{"a", "b", "c", "d"}
	orders = map[string]message.Faults{
		"a": {Test: "t", Disconnect: []string{"b"}, Cut: []string{"c"}, Withhold: true},
		"b": {Test: "t", Disconnect: []string{"a"}, Delay: map[string]time.Duration{"c": time.Second}},
		"c": {Test: "t", Equivocate: true, Censor: true},
		"d": {Test: "t"},
		"e": {Test: "t", Censor: true, Forge: true},
	}
)

func TestFileKeepsOrders(t *testing.T) {
	f, err := faultfile.Parse(faultfile.FromOrders(orders).Encode(types.Hash{1}))
	if err != nil {
		t.Fatal(err)
	}

	for node, want := range orders {
		if got := f.At(end).Order(node, nodes); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", node, got, want)
		}
	}
}

func route(from, to string) faultfile.Routes {
	return faultfile.Routes{{From: strings.Fields(from), To: strings.Fields(to)}}
}

func fileOf(faults ...faultfile.Fault) faultfile.File { return faultfile.File{Faults: faults} }

func notice(text string, until time.Time) message.FaultNotice {
	return message.FaultNotice{Fault: text, Until: message.Timestamp(types.TimeOf(until))}
}

func TestRoutesSelectMessages(t *testing.T) {
	for name, tt := range map[string]struct {
		routes faultfile.Routes
		want   string // sender and receiver
	}{
		"no route selects nothing":                {nil, ""},
		"a route has one direction":               {route("a", "b c"), "ab ac"},
		"no receivers means all but the senders":  {route("a b", ""), "ac ad bc bd"},
		"no senders means all but the receivers":  {route("", "a b"), "ca cb da db"},
		"both sides can name the same nodes":      {route("a b", "a b"), "ab ba"},
		"across a group, but not within any side": {faultfile.Across([]string{"a", "b"}), "ac ad bc bd ca cb da db"},
	} {
		var selected []string
		for _, from := range nodes {
			for _, to := range nodes {
				if from != to && fileOf(faultfile.Fault{Cut: tt.routes}).Link(from, to).Cut {
					selected = append(selected, from+to)
				}
			}
		}

		if got := strings.Join(selected, " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestStrongestFaultOfLinkCountsInAnyOrder(t *testing.T) {
	disconnect := faultfile.Fault{Disconnect: route("a", "b")}
	cut := faultfile.Fault{Cut: route("a", "b")}
	short := faultfile.Fault{Delay: route("a", "b"), DelayBy: time.Second}
	long := faultfile.Fault{Delay: route("a", "b"), DelayBy: 3 * time.Second}
	elsewhere := faultfile.Fault{Disconnect: route("a", "c"), Cut: route("b", "a"), Delay: route("c", "b"), DelayBy: 9 * time.Second}

	for name, tt := range map[string]struct {
		one, other faultfile.Fault
		want       faultfile.Link
	}{
		"the longest delay":               {long, short, faultfile.Link{Delay: 3 * time.Second}},
		"a cut hides a delay":             {cut, long, faultfile.Link{Cut: true}},
		"a disconnection hides a delay":   {disconnect, long, faultfile.Link{Disconnected: true}},
		"a disconnection hides a cut":     {disconnect, cut, faultfile.Link{Disconnected: true}},
		"other links do not affect a cut": {cut, elsewhere, faultfile.Link{Cut: true}},
		"nor a delay":                     {short, elsewhere, faultfile.Link{Delay: time.Second}},
	} {
		for _, file := range []faultfile.File{fileOf(tt.one, tt.other), fileOf(tt.other, tt.one)} {
			if got := file.Link("a", "b"); got != tt.want {
				t.Errorf("%s: got %+v for %+v, want %+v", name, got, file.Faults, tt.want)
			}
		}
	}
}

func TestOrderHasNoticesAndNoLinkToNodeItself(t *testing.T) {
	announced := notice("delay 1s a", end)
	file := fileOf(
		faultfile.Fault{Notice: announced, Delay: route("a", "a b c"), DelayBy: time.Second},
		faultfile.Fault{Cut: route("b", "")},
	)

	want := message.Faults{Delay: map[string]time.Duration{"b": time.Second, "c": time.Second}, Notices: []message.FaultNotice{announced}}
	if got := file.Order("a", nodes); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRulesListWhatTakesLinksAndVotes(t *testing.T) {
	file := fileOf(
		faultfile.Fault{Disconnect: route("a", ""), Cut: route("b", "c"), Withhold: []string{"a"}, Stop: []string{"c"}},
		faultfile.Fault{Delay: route("c", ""), DelayBy: time.Second, Censor: []string{"c"}},
		faultfile.Fault{Disconnect: route("", "a"), Cut: route("c", "d"), Withhold: []string{"b"}, Stop: []string{"d"}},
	)

	want := &message.FaultRules{
		Disconnect: slices.Concat(route("a", ""), route("", "a")), Cut: slices.Concat(route("b", "c"), route("c", "d")),
		Withhold: []string{"a", "b"}, Stop: []string{"c", "d"},
	}
	if got := file.Rules(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRulesAreOmittedIfIncompleteOrTooLarge(t *testing.T) {
	a := []string{"a"}
	longestName := strings.Repeat("x", message.MaxFaultRulesBytes-len(`{"stop":[""]}`))

	for name, tt := range map[string]struct {
		fault    faultfile.Fault
		hasRules bool
	}{
		"disconnect":              {faultfile.Fault{Disconnect: route("a", "")}, true},
		"cut":                     {faultfile.Fault{Cut: route("a", "")}, true},
		"delay":                   {faultfile.Fault{Delay: route("a", "")}, true},
		"equivocate":              {faultfile.Fault{Equivocate: a}, true},
		"withhold":                {faultfile.Fault{Withhold: a}, true},
		"censor":                  {faultfile.Fault{Censor: a}, true},
		"forge":                   {faultfile.Fault{Forge: a}, true},
		"a stop of release 0.3.0": {faultfile.Fault{Notice: notice("stop a", end)}, false},
		"at the limit":            {faultfile.Fault{Stop: []string{longestName}}, true},
		"above the limit":         {faultfile.Fault{Stop: []string{longestName + "x"}}, false},
	} {
		if got := fileOf(faultfile.Fault{Censor: a}, tt.fault).Rules() != nil; got != tt.hasRules {
			t.Errorf("%s: has rules: %t, want %t", name, got, tt.hasRules)
		}
	}
}

func TestFaultEndsAtTimeOfItsNotice(t *testing.T) {
	first := faultfile.Fault{Notice: notice("stop a", end)}
	second := faultfile.Fault{Notice: notice("stop b", end.Add(time.Minute))}
	ofTest := faultfile.Fault{Withhold: []string{"c"}}
	file := fileOf(first, second, ofTest)

	// The times descend, which also shows that At leaves its receiver unchanged.
	for _, tt := range []struct {
		sinceEnd time.Duration
		want     faultfile.File
	}{
		{time.Hour, fileOf(ofTest)},
		{0, fileOf(second, ofTest)},
		{-time.Nanosecond, fileOf(first, second, ofTest)},
	} {
		if got := file.At(end.Add(tt.sinceEnd)); !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%v after the first end: got %+v, want %+v", tt.sinceEnd, got, tt.want)
		}
	}
}

// Drivers rewrite the file whenever its content changes.
func TestFileOfOrdersNamesNetworkAndSortsNodes(t *testing.T) {
	network := types.Hash{1}
	file := faultfile.FromOrders(map[string]message.Faults{
		"b": {Test: "t", Forge: true},
		"a": {Test: "t", Delay: map[string]time.Duration{"d": time.Second, "b": time.Second, "c": time.Second}},
	})

	want := `{"network":"` + network.String() + `","test":"t","faults":[` +
		`{"delay":[{"from":["a"],"to":["b","c","d"]}],"delayBy":1000000000},{"forge":["b"]}]}`
	if got := string(file.Encode(network)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNoFaultsNeedNoFile(t *testing.T) {
	if data := faultfile.FromOrders(nil).Encode(types.Hash{1}); data != nil {
		t.Errorf("got %s", data)
	}
}

func TestParse(t *testing.T) {
	for name, tt := range map[string]struct{ data, wantError string }{
		"a field of a later release":  {`{"new":1,"faults":[{"flood":["a"]}]}`, ""},
		"the longest delay":           {`{"faults":[{"delayBy":10000000000}]}`, ""},
		"a longer delay":              {`{"faults":[{},{"delayBy":10000000001}]}`, "delayBy is 10.000000001s: it must be from 0 to 10s"},
		"a negative delay":            {`{"faults":[{"delayBy":-1}]}`, "delayBy is -1ns"},
		"a binding fault with an end": {`{"binding":true,"faults":[{"notice":{"fault":"stop a","until":"2030-01-01T00:00:00Z"}}]}`, ""},
		"a binding fault without one": {`{"binding":true,"faults":[{"notice":{"fault":"stop a"}}]}`, `"stop a" has no end`},
		"a wrong type":                {`{"faults":[{"stop":"a"}]}`, "cannot unmarshal"},
	} {
		file, err := faultfile.Parse([]byte(tt.data))

		if tt.wantError == "" && (err != nil || len(file.Faults) != 1) {
			t.Errorf("%s: got %+v and the error %v, want one fault", name, file, err)
		}
		if tt.wantError != "" && (err == nil || !strings.Contains(err.Error(), tt.wantError) || len(file.Faults) > 0) {
			t.Errorf("%s: got %+v and the error %v, want only %q", name, file, err, tt.wantError)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(faultfile.FromOrders(orders).Encode(types.Hash{1}))
	f.Add([]byte(`{"binding":true,"faults":[{"cut":[{}]}]}`))
	f.Add([]byte(`{"faults":[{"delay":[{}],"delayBy":99000000000}]}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		file, _ := faultfile.Parse(data)
		if delay := file.Link("a", "b").Delay; delay > message.MaxFaultDelay {
			t.Errorf("the delay is %v", delay)
		}
		if file.Binding && len(file.At(time.Unix(1<<40, 0)).Faults) > 0 {
			t.Error("a fault that needs no orders never ends")
		}
	})
}
