package inspect_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
)

// pollsPerSweptProbe suffices for a probe with both sweeps.
const pollsPerSweptProbe = 20

// sweptNetwork is a probedNetwork whose transport has sockets. The peer's result is always {"x":1}.
type sweptNetwork struct {
	*probedNetwork
	results   map[message.Op]string // of the node, where they differ
	refusing  string                // the node that accepts no connection
	requested []message.Request     // from the node
}

func newSweptNetwork() *sweptNetwork {
	n := &sweptNetwork{probedNetwork: newProbedNetwork(""), results: map[message.Op]string{}}
	n.transport = n
	n.ChangeAll(func(n *polltest.Node) {
		n.Report.EarliestHeight = 1
	})

	return n
}

func (n *sweptNetwork) Connect(_ context.Context, to *poll.Node, use func(inspect.Socket)) {
	if to.Name != n.refusing {
		use(&sweptSocket{network: n, isOfNode: to.Name == n.order.Node})
	}
}

// argumentsOf returns those that the node has received for an operation.
func (n *sweptNetwork) argumentsOf(op message.Op) (list []object) {
	for _, r := range n.requested {
		if args, _ := r.Args.(object); r.Op == op {
			list = append(list, args)
		}
	}

	return list
}

// sweptSocket repeats its last response as the frames of a stream. It gets a block if a request waits for one.
type sweptSocket struct {
	network  *sweptNetwork
	isOfNode bool
	height   uint64
	result   string
}

func (s *sweptSocket) Send(r message.Request) error {
	args, _ := r.Args.(object)
	if minHeight, waits := args["minHeight"].(uint64); waits {
		s.height = minHeight
	}

	s.result = `{"x":1}`
	if r.Op == message.OpStatus {
		s.result = fmt.Sprintf(`{"height":%d}`, s.height)
	}

	if s.isOfNode {
		s.network.requested = append(s.network.requested, r)
		if result, differs := s.network.results[r.Op]; differs {
			s.result = result
		}
	}
	return nil
}

func (s *sweptSocket) Receive() ([]byte, error) {
	return []byte(`{"status":200,"response":` + s.result + `}`), nil
}

func TestProbeComparesTheNodeWithItsPeer(t *testing.T) {
	const poolRule, apiRule = "report the waiting records as its peer does", "respond as its peer does"

	for name, tt := range map[string]struct {
		change         func(*sweptNetwork)
		rule, evidence string
		isPeerFault    bool
	}{
		"another pool":    {func(n *sweptNetwork) { n.results[message.OpPool] = `{"x":2}` }, poolRule, "x is 2 instead of 1", false},
		"another block":   {func(n *sweptNetwork) { n.results[message.OpBlock] = `{"x":2}` }, apiRule, "in the response to block", false},
		"a missing field": {func(n *sweptNetwork) { n.results[message.OpPool] = `{}` }, poolRule, "x is missing", false},
		"no socket":       {func(n *sweptNetwork) { n.refusing = "v0" }, poolRule, "it accepts no connection", false},
		"none at a peer":  {func(n *sweptNetwork) { n.refusing = "v1" }, poolRule, "its peer has failed: it accepts no connection", true},

		"a field that another release lacks": {change: func(n *sweptNetwork) {
			n.results[message.OpPool] = `{}`
			n.node.Report.Version = "older"
		}},
	} {
		n := newSweptNetwork()
		tt.change(n)
		polls := pollsPerProbe
		if tt.rule == "" {
			polls = pollsPerSweptProbe
		}

		got := n.probe(polls)
		if got.Rule != tt.rule || !strings.Contains(got.Evidence, tt.evidence) || got.IsPeerFault != tt.isPeerFault || got.IsBroken {
			t.Errorf("%s: got %+v, want the rule %q with %q", name, got, tt.rule, tt.evidence)
		}
	}
}

func TestProbeComparesOnlyNodesWithAllBlocks(t *testing.T) {
	for name, change := range map[string]func(*sweptNetwork){
		"the node has pruned": func(n *sweptNetwork) { n.node.Report.EarliestHeight = 2 },
		"the peer has pruned": func(n *sweptNetwork) { n.peer.Report.EarliestHeight = 2 },
		"it has backfilled":   func(n *sweptNetwork) { n.node.Report.Backfill = &message.Backfill{ExecutedFrom: 2} },
		"no sockets":          func(n *sweptNetwork) { n.transport = n.script },
	} {
		n := newSweptNetwork()
		change(n)

		if got := n.probe(pollsPerProbe); got.Rule != "" || got.Matches != 0 || len(n.requested) > 0 {
			t.Errorf("%s: got %+v after %d requests", name, got, len(n.requested))
		}
	}
}

func TestEachPollOfASweepIsProgress(t *testing.T) {
	n := newSweptNetwork()

	for range pollsPerSweptProbe {
		got := n.probe(1)
		if !got.ProgressTime.Equal(n.Now) {
			t.Fatalf("got %+v at %v", got, n.Now)
		}

		if got.Rule == "" {
			// Some requests only fetch a challenge or end a stream.
			if got.Matches < len(n.requested)*9/10 || got.Matches > len(n.requested) {
				t.Errorf("got %d matches after %d requests", got.Matches, len(n.requested))
			}
			return
		}
	}
	t.Error("the probe does not end")
}

func TestSweepWaitsForBlocksOnlyOnAFastChain(t *testing.T) {
	for interval, want := range map[time.Duration]bool{500 * time.Millisecond: true, 501 * time.Millisecond: false} {
		n := newSweptNetwork()
		n.interval = interval
		got := n.probe(pollsPerSweptProbe)

		waits := slices.ContainsFunc(n.argumentsOf(message.OpBalance), func(args object) bool {
			_, isNextHeight := args["minHeight"].(uint64) // the limits of the argument are of another type
			return isNextHeight
		})
		if got.Rule != "" || waits != want {
			t.Errorf("with blocks every %v: got %+v, and a request waits: %v", interval, got, waits)
		}
	}
}

func TestSweepNeedsABlockAfterThatOfTheProbe(t *testing.T) {
	n := newSweptNetwork()
	n.node.defect = refusesOverdraft // so no rule waits for another block
	n.probe(2)

	if got := n.poll(); !strings.Contains(got.Evidence, "it has no block after that of the probe") || !got.IsPeerFault {
		t.Errorf("got %+v", got)
	}
}

func TestSweepAsksAboutTheFirstProbeAndTheFirstEvent(t *testing.T) {
	n := newSweptNetwork()
	n.peer.events = []message.ChainEvent{{Height: 3, Kind: message.EventJail, Name: "dave"}}

	for range 2 {
		n.requested = nil
		if got := n.probe(pollsPerSweptProbe); got.Rule != "" {
			t.Fatalf("got %+v", got)
		}
		n.order.Time++

		if args := n.argumentsOf(message.OpBlock)[0]; args["height"] != uint64(7) {
			t.Errorf("the first request for a block has %v, want the height 7 of the first transfers", args)
		}
		if !slices.ContainsFunc(n.argumentsOf(message.OpSubscribe), func(args object) bool { return args["validator"] == "dave" }) {
			t.Error("no stream has the first event")
		}
	}
}
