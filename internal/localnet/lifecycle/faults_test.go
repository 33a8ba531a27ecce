package lifecycle

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
)

// calls records what changes do to a network.
type calls []string

func (c *calls) Start(name string) error { *c = append(*c, "start "+name); return nil }
func (c *calls) Stop(name string) error  { *c = append(*c, "stop "+name); return nil }

func describe(changes []Change) string {
	var c calls
	for _, change := range changes {
		change.Apply(&c)
	}
	return strings.Join(c, ", ")
}

var upAndDown = []watch.Node{
	{Target: poll.Target{Name: "up"}, PID: 7},
	{Target: poll.Target{Name: "down"}, Stopped: true},
}

func TestFollowTest(t *testing.T) {
	for name, tt := range map[string]struct {
		stop []string
		want string
	}{
		"as ordered":       {[]string{"down"}, ""},
		"a stop begins":    {[]string{"up", "down"}, "stop up"},
		"a stop ends":      {nil, "start down"},
		"both at one time": {[]string{"up"}, "stop up, start down"},
	} {
		if got := describe(FollowTest(upAndDown, tt.stop)); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestFollowFaults(t *testing.T) {
	up := []string{"up"}
	down := []string{"down"}

	for name, tt := range map[string]struct {
		spec       *v1alpha1.PosNetworkSpec
		stop, held []string
		want       string
		nextHeld   []string
	}{
		"a fault begins":                 {active, up, nil, "stop up", up},
		"a fault lasts":                  {active, down, down, "", down},
		"a held node runs again":         {active, up, up, "stop up", up},
		"a fault ends":                   {active, nil, down, "start down", nil},
		"it ends during hibernation":     {hibernated, nil, down, "", down},
		"the user has stopped the node":  {active, nil, nil, "", nil},
		"and a fault lists it, too":      {active, down, nil, "", nil},
		"and the network is hibernated":  {hibernated, nil, nil, "", nil},
		"a held node has left meanwhile": {active, nil, []string{"gone"}, "", nil},
	} {
		changes, held := FollowFaults(tt.spec, upAndDown, tt.stop, tt.held)
		if got := describe(changes); got != tt.want || !slices.Equal(held, tt.nextHeld) {
			t.Errorf("%s: got %q and holds %q, want %q and %q", name, got, held, tt.want, tt.nextHeld)
		}
	}
}

func TestHasSilentNode(t *testing.T) {
	for name, tt := range map[string]struct {
		status *message.Status // of the node with a process
		want   bool
	}{
		"only the node without a process is silent": {&message.Status{}, false},
		"the process is silent":                     {nil, true},
	} {
		polled := &nodemonitor.Snapshot{Nodes: []nodemonitor.Node{{Node: conditions.Node{Name: "up", Status: tt.status}}}}
		if got := HasSilentNode(upAndDown, polled); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
