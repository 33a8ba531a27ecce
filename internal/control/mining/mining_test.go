package mining_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// testNetwork has two validators, which are both needed for a quorum. They build no blocks by themselves.
type testNetwork struct {
	*inprocess.Network
	view mining.Network
}

func startNetwork(t *testing.T) *testNetwork {
	t.Helper()

	d, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators = d.Spec.Validators[:2]
	return startDesign(t, d)
}

// startValidators starts a network like that of the sample dev, with other stakes.
func startValidators(t *testing.T, stakes ...int64) *testNetwork {
	t.Helper()

	d, err := topologytest.Sample("dev")
	if err != nil {
		t.Fatal(err)
	}

	template := d.Spec.Validators[0]
	d.Spec.Validators = nil
	for i, stake := range stakes {
		template.Name = fmt.Sprintf("v%d", i)
		template.Stake = stake
		d.Spec.Validators = append(d.Spec.Validators, template)
	}

	return startDesign(t, d)
}

func startDesign(t *testing.T, d *topologytest.Design) *testNetwork {
	d.Spec.Builder.When = "false"

	n := &testNetwork{Network: inprocess.Start(t, d, 0)}
	n.view = mining.Network{ID: n.Genesis.Network(), Authority: d.Authority}
	for _, v := range n.Nodes {
		node := mining.Node{Name: v.Name, Key: d.Keys[v.Name].Sign.Public(), Address: v.Addresses().API}
		n.view.Nodes = append(n.view.Nodes, node)
	}
	return n
}

// mine calls midway once, after the first blocks.
func (n *testNetwork) mine(ctx context.Context, blocks uint64, midway func()) error {
	midway = sync.OnceFunc(midway)

	return mining.Run(ctx, mining.Progress{Blocks: blocks}, mining.Options{
		Network:  func() mining.Network { return n.view },
		Interval: time.Millisecond,
		Report: func(p mining.Progress) {
			if p.Mined() > 0 {
				midway()
			}
		},
	})
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func TestRestartMidway(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)

	const blocks = 30
	err := n.mine(t.Context(), blocks, func() {
		for _, v := range n.Nodes {
			v.Stop()
			v.Start()
		}
		n.AwaitConnected()
	})

	for _, v := range n.Nodes {
		if head := v.Backend().Head(); err != nil || head != blocks {
			t.Errorf("%s has %d of %d blocks: %v", v.Name, head, blocks, err)
		}
	}
}

func TestQuorumLostMidway(t *testing.T) {
	suitetest.FullOnly(t, "waits for timeouts in real time")
	t.Parallel()
	n := startNetwork(t)

	wantError(t, n.mine(t.Context(), message.MaxMiningBlocks, n.Nodes[1].Stop), "the chain is halted: only")
}

func TestMiningOutlastsHalt(t *testing.T) {
	suitetest.FullOnly(t, "waits for timeouts in real time")
	t.Parallel()
	n := startNetwork(t)
	n.Nodes[1].Stop()

	// The halt lasts for twice the time after which mining usually gives up.
	start := time.Now()
	endHalt := sync.OnceFunc(n.Nodes[1].Start)
	err := mining.Run(t.Context(), mining.Progress{Blocks: 1}, mining.Options{
		Interval: 50 * time.Millisecond, Report: func(mining.Progress) {}, OutlastsHalts: true,
		Network: func() mining.Network {
			if time.Since(start) > 6*time.Second {
				endHalt()
			}
			return n.view
		},
	})

	if head := n.Nodes[0].Backend().Head(); err != nil || head != 1 {
		t.Errorf("the chain has %d blocks: %v", head, err)
	}
}

func TestOtherAuthority(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	n.view.Authority = types.GenerateKey()

	wantError(t, n.mine(t.Context(), 1, func() { t.Error("there is a block") }), "not signed by the network's authority")
}

func challengeOf(t *testing.T, c *client.Client) (challenge message.Challenge) {
	t.Helper()
	if err := c.Do(t.Context(), message.OpChallenge, nil, &challenge); err != nil {
		t.Fatal(err)
	}
	return challenge
}

func TestRejectedOrders(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	c := n.Nodes[0].Dial()

	type order = message.MiningOrder
	for name, tt := range map[string]struct {
		change   func(*order)
		isSigned bool // after the change
		want     string
	}{
		"changed height":   {func(o *order) { o.Height++ }, false, "not signed"},
		"changed duration": {func(o *order) { o.Duration++ }, false, "not signed"},
		"changed absent":   {func(o *order) { o.Absent = []types.PublicKey{n.view.Nodes[1].Key} }, false, "not signed"},
		"another network":  {func(o *order) { o.Network[0]++ }, true, "is for the network"},
		"another node":     {func(o *order) { o.Challenge = challengeOf(t, n.Nodes[1].Dial()) }, true, "not of this node"},
		"too high":         {func(o *order) { o.Height = message.MaxMiningBlocks + 1 }, true, "at most 100000 above"},
		"too long":         {func(o *order) { o.Duration = message.MaxMiningDuration + 1 }, true, "at most 10s"},
		"too many absent":  {func(o *order) { o.Absent = make([]types.PublicKey, types.MaxValidators+1) }, true, "absent"},
	} {
		o := message.NewMiningOrder(message.Mining{Height: 1, Duration: time.Second}, challengeOf(t, c), n.Design.Authority)
		if tt.change(&o); tt.isSigned {
			o = message.NewMiningOrder(o.Mining, o.Challenge, n.Design.Authority)
		}

		t.Run(name, func(t *testing.T) { wantError(t, c.Do(t.Context(), message.OpMine, o, new(any)), tt.want) })
	}

	if s, err := c.Status(t.Context()); err != nil || s.Height > 0 || s.Step != "idle" {
		t.Errorf("the node is at height %d in step %s: %v", s.Height, s.Step, err)
	}
}

// The senders of the two kinds of orders do not know of each other.
func TestOrdersAreValidOnceAndApartFromFaults(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	c := n.Nodes[0].Dial()

	mine := func(challenge message.Challenge) error {
		o := message.NewMiningOrder(message.Mining{Height: message.MaxMiningBlocks}, challenge, n.Design.Authority)
		return c.Do(t.Context(), message.OpMine, o, new(any))
	}
	censor := func(challenge message.Challenge) error {
		f := message.Faults{Test: "censor", Censor: true, Duration: message.MaxFaultDuration}
		return c.Do(t.Context(), message.OpFaults, message.NewFaultOrder(f, challenge, n.Design.Authority), new(any))
	}
	checkFaults := func(want bool, orderErrors ...error) {
		t.Helper()
		s, err := c.Status(t.Context())
		if err := errors.Join(append(orderErrors, err)...); err != nil || (s.Faults != nil) != want {
			t.Errorf("the faults are %q: %v", s.Faults, err)
		}
	}

	first, second, third, fourth := challengeOf(t, c), challengeOf(t, c), challengeOf(t, c), challengeOf(t, c)
	checkFaults(false, mine(second))
	checkFaults(true, censor(first), censor(fourth), mine(third))

	wantError(t, mine(third), "was used")
	wantError(t, mine(first), "was used")
}

func TestLastBlockEndsThePause(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)

	await.NoError(t, "a run ends without a second interval", func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()

		return mining.Run(ctx, mining.Progress{Blocks: 2}, mining.Options{
			Network: func() mining.Network { return n.view }, Interval: time.Hour, Report: func(mining.Progress) {}, AwaitsBlocks: true,
		})
	})
}
