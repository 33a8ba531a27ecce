package network_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// stakeDelay is the number of heights until a stake change is effective.
	stakeDelay = 2
	// eligibilityDelay is the number of heights until a new validator takes part in draws.
	eligibilityDelay = 16
)

// stakeAuthority changes stakes.
type stakeAuthority struct {
	t       *testing.T
	network *inprocess.Network
	account *client.Account
	client  *client.Client
}

// startStakeAuthority starts the quickstart network with a rule that builds blocks continuously.
func startStakeAuthority(t *testing.T) *stakeAuthority {
	t.Helper()
	d := newSampleDesign(t, "quickstart")
	d.Spec.Builder.When = "idle >= duration('10ms')"
	d.Spec.Builder.Interval.Duration = 10 * time.Millisecond
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	d.Spec.Consensus.ProposeTimeout.Duration = 200 * time.Millisecond
	n := inprocess.Start(t, d, 1)
	return &stakeAuthority{
		t: t, network: n, client: n.Nodes[0].Dial(),
		account: client.NewAccount(d.Authority, n.Genesis.Network(), 0),
	}
}

// setStake changes the stake of a validator and returns the height of the block with the record.
func (a *stakeAuthority) setStake(name string, keys config.Keys, stake uint64) (height uint64) {
	a.t.Helper()
	r := a.account.Sign(&types.Record{
		Type: types.StakeChange, Name: name, Validator: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: stake,
	})
	return a.commit(r)
}

// commit sends a record and returns the height of its block.
func (a *stakeAuthority) commit(r *types.Record) (height uint64) {
	a.t.Helper()
	if err := a.client.Merge(context.Background(), r); err != nil {
		a.t.Fatalf("%s record: %v", r.Type, err)
	}
	await.NoError(a.t, "the record is in a block", func() error {
		found, err := a.client.Record(context.Background(), r.ID())
		if err == nil && found.State != message.Committed {
			err = fmt.Errorf("the record is %s", found.State)
		}
		height = found.Height
		return err
	})
	return height
}

// drawWeights returns the weights of the participants in a draw, and their sum.
func (a *stakeAuthority) drawWeights(height uint64) (weights map[string]uint64, total uint64) {
	a.t.Helper()
	d, err := a.client.Draw(context.Background(), height, 1)
	if err != nil {
		a.t.Fatal(err)
	}
	weights = map[string]uint64{}
	for _, p := range d.Participants {
		weights[p.Name] = p.Weight
	}
	return weights, d.TotalWeight
}

func (a *stakeAuthority) status(v *inprocess.Node) message.Status {
	a.t.Helper()
	s, err := v.Backend().Status(context.Background())
	if err != nil {
		a.t.Fatal(err)
	}
	return s
}

// startValidator starts a validator that is in no peer list.
func (a *stakeAuthority) startValidator(name string, keys config.Keys) *inprocess.Node {
	n := a.network
	site := n.Ports.Next()
	c := *n.Nodes[0].Config
	c.Name, c.Key, c.Listen, c.Peers = name, keys.Sign.Public(), site.Listen, nil
	for _, v := range n.Nodes {
		c.Peers = append(c.Peers, config.Peer{Name: v.Name, Key: n.Design.Keys[v.Name].Sign.Public(), Address: v.Config.Listen.P2P})
	}
	return n.Add(&c, keys)
}

// A new validator catches up, votes after stakeDelay and takes part in draws after
// eligibilityDelay. Changes and removals of stake are effective after stakeDelay.
func TestStakeChanges(t *testing.T) {
	t.Parallel()

	a := startStakeAuthority(t)
	old := a.network.Nodes
	keys := topologytest.NewKeys()
	erin := a.startValidator("erin", keys)
	checkUnknownPeerRejected(t, old, keys)

	// Half of the total stake: blocks require the vote of erin.
	added := a.setStake("erin", keys, 100)
	awaitHeight(t, added+eligibilityDelay+1, append(slices.Clone(old), erin)...)
	if s := a.status(erin); !s.Voting || s.TotalStake != 200 || s.Validators != 5 {
		t.Errorf("erin's status is %+v", s)
	}
	for height := added; height <= added+eligibilityDelay; height++ {
		weights, total := a.drawWeights(height)
		if in := height == added+eligibilityDelay; (weights["erin"] == 100) != in || (total == 200) != in {
			t.Errorf("block %d added erin; at height %d the weights are %v", added, height, weights)
		}
	}
	a.awaitWin("erin", added)

	dave := a.network.Design.Keys["dave"]
	changed := a.setStake("dave", dave, 100)
	awaitHeight(t, changed+50, old...)
	for height := changed; height <= changed+stakeDelay; height++ {
		want := uint64(20)
		if height == changed+stakeDelay {
			want = 100
		}
		if weights, _ := a.drawWeights(height); weights["dave"] != want {
			t.Errorf("block %d changed dave's stake; at height %d the weights are %v", changed, height, weights)
		}
	}
	a.checkExpected()

	// Without erin's 100 of 280 there was no quorum before.
	removed := a.setStake("erin", keys, 0)
	awaitHeight(t, removed+stakeDelay, old...)
	if weights, _ := a.drawWeights(removed + 1); weights["erin"] != 100 {
		t.Errorf("block %d removed erin; one height later the weights are %v", removed, weights)
	}
	if weights, total := a.drawWeights(removed + stakeDelay); weights["erin"] != 0 || total != 180 {
		t.Errorf("block %d removed erin; two heights later the weights are %v", removed, weights)
	}
	for _, v := range old {
		await.NoError(t, v.Name+" has disconnected from erin", func() error {
			if s := a.status(v); s.Peers != 3 || s.Validators != 4 {
				return fmt.Errorf("the node has %d peers of %d validators", s.Peers, s.Validators)
			}
			return nil
		})
	}
	erin.Stop()
	awaitHeight(t, old[1].Backend().Head()+20, old...)

	alice := a.network.Design.Keys["alice"]
	a.client = old[1].Dial()
	removed = a.setStake("alice", alice, 0)
	awaitHeight(t, removed+stakeDelay, old[1:]...)
	old[0].Stop()
	awaitHeight(t, old[1].Backend().Head()+20, old[1:]...)
	if weights, total := a.drawWeights(0); total != 150 || len(weights) != 3 {
		t.Errorf("at the end the weights are %v", weights)
	}
}

// checkUnknownPeerRejected waits until all nodes have rejected and logged a connection with a key
// that belongs to no validator.
func checkUnknownPeerRejected(t *testing.T, nodes []*inprocess.Node, keys config.Keys) {
	t.Helper()
	want := fmt.Sprintf("key %s is neither a validator of this network nor a configured peer", keys.Sign.Public().Short())
	for _, v := range nodes {
		await.NoError(t, v.Name+" rejects an unknown peer", func() error {
			for _, line := range v.Log.Find("connection rejected") {
				if strings.HasPrefix(fmt.Sprint(line["error"]), want) {
					return nil
				}
			}
			return errors.New("the log has no such message")
		})
	}
}

// awaitWin waits until a validator has won a block above a height.
func (a *stakeAuthority) awaitWin(name string, above uint64) {
	a.t.Helper()
	next := int64(above)
	await.NoError(a.t, name+" wins a block", func() error {
		page, err := a.client.Blocks(context.Background(), client.BlocksArgs{Start: next})
		if err != nil {
			return err
		}
		next = int64(page.Next)
		if !slices.ContainsFunc(page.Blocks, func(b message.Block) bool { return b.Name == name }) {
			return fmt.Errorf("no win before block %d", next)
		}
		return nil
	})
}

// checkExpected compares the expected draws of the audit with those that follow from the stakes.
func (a *stakeAuthority) checkExpected() {
	a.t.Helper()
	f, err := a.client.Fairness(context.Background())
	if err != nil {
		a.t.Fatal(err)
	}
	expected := map[string]float64{}
	for height := uint64(1); height <= f.Draws; height++ {
		weights, total := a.drawWeights(height)
		for name, w := range weights {
			expected[name] += float64(w) / float64(total)
		}
	}
	for _, p := range f.Participants {
		if math.Abs(p.Expected-expected[p.Name]) > 1e-6 {
			a.t.Errorf("of %d draws, the audit expects %v for %s, but its stakes result in %v", f.Draws, p.Expected, p.Name, expected[p.Name])
		}
	}
	if len(f.Participants) != 5 || f.PValue < 1e-9 {
		a.t.Errorf("the audit returns %+v", f)
	}
}

// Invalid stake changes, and those that the authority did not sign, have no effect.
func TestInvalidStakeChanges(t *testing.T) {
	t.Parallel()

	a := startStakeAuthority(t)
	d := a.network.Design
	stranger := topologytest.NewKeys()
	ctx := context.Background()
	change := func(name string, keys config.Keys, stake uint64) *types.Record {
		return &types.Record{Type: types.StakeChange, Name: name, Validator: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: stake}
	}

	other := client.NewAccount(stranger.Sign, a.network.Genesis.Network(), 0)
	err := a.client.Merge(ctx, other.Sign(change("erin", stranger, 1000)))
	want := fmt.Sprintf("pool[0].signature is invalid: it must be made with key %s for this network", d.Authority.Public().Short())
	if err == nil || err.Error() != want {
		t.Errorf("the change of an unknown key: got %v, want %s", err, want)
	}

	half := config.Keys{Sign: stranger.Sign, VRF: d.Keys["bob"].VRF}
	for _, test := range []struct {
		record *types.Record
		want   string
	}{
		{change("erin", stranger, 0), fmt.Sprintf("validator is %s, which is not a validator and cannot be removed", stranger.Sign.Public().Short())},
		{change("alice", stranger, 5), fmt.Sprintf(`name is "alice": validator %s already has this name`, d.Keys["alice"].Sign.Public().Short())},
		{change("erin", half, 5), `vrfKey is already used by validator "bob"`},
		{change("bobby", d.Keys["bob"], 5), `name is "bobby": the validator with this key is named "bob", which cannot change`},
		{change("erin", stranger, types.MaxAmount), fmt.Sprintf("stake is %d: the total stake would be %d, and the maximum is %d", types.MaxAmount, types.MaxAmount+100, types.MaxAmount)},
	} {
		if err := a.account.SyncNonce(ctx, a.client); err != nil {
			t.Fatal(err)
		}
		r := a.account.Sign(test.record)
		if err := a.client.Merge(ctx, r); err != nil {
			if err.Error() != "pool[0]."+test.want {
				t.Errorf("got %v\nwant %s", err, test.want)
			}
			continue
		}
		await.NoError(t, "the change is dropped", func() error {
			found, err := a.client.Record(ctx, r.ID())
			if err != nil || found.State != message.Dropped || found.Reason != test.want {
				return fmt.Errorf("%s: %s (%w), want %s", found.State, found.Reason, err, test.want)
			}
			return nil
		})
	}
	if weights, total := a.drawWeights(0); total != 100 || len(weights) != 4 {
		t.Errorf("at the end the weights are %v", weights)
	}
}
