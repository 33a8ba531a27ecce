package faultfile_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/protocol/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var (
	nodes  = []string{"a", "b", "c", "d"}
	orders = map[string]message.Faults{
		"a": {Test: "t", Disconnect: []string{"b"}, Cut: []string{"c"}, Withhold: true},
		"b": {Test: "t", Disconnect: []string{"a"}, Delay: map[string]time.Duration{"c": time.Second}},
		"c": {Test: "t", Equivocate: true, Censor: true},
		"d": {Test: "t"},
	}
)

func TestFileKeepsOrders(t *testing.T) {
	f, err := faultfile.Parse(faultfile.FromOrders(orders).Encode(types.Hash{1}))
	if err != nil {
		t.Fatal(err)
	}

	for node, want := range orders {
		if got := f.At(time.Now()).Order(node, nodes); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", node, got, want)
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
