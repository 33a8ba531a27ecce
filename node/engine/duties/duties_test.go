package duties

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/evidence"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// testConfig returns the configuration of a validator that votes and is connected to all stake.
func testConfig(n *parttest.Node) Config {
	collector, err := evidence.Open(evidence.Config{
		Chain: n.Chain, Store: n.Data.Store, Logger: n.Logger, Enqueue: n.Enqueue, Fail: n.Must,
		Broadcast: func(types.SignedMessage) {},
	})
	n.Must(err)

	start := time.Now()
	return Config{
		Self: n.Self, Key: testchain.Key("alice"), Network: n.Chain.State().Network(), ProposeTimeout: time.Second,
		Chain: n.Chain, Pool: n.Pool, Admission: n.Admission, Signer: n.Signer, Evidence: collector,
		Peers: n.Peers, Links: n, Clock: n.Clock, Logger: n.Logger, Enqueue: n.Enqueue, Requests: &Requests{},

		Suspended:       func() bool { return false },
		CheckReady:      func() error { return nil },
		OnlineStake:     func() uint64 { return n.Chain.Next().Validators.Total() },
		Round:           func() uint32 { return 0 },
		Idle:            func() time.Duration { return time.Since(start) },
		HasCandidate:    func() bool { return false },
		ShouldBuildFor:  func(types.PublicKey) bool { return true },
		Reevaluate:      func() {},
		OnLatePrecommit: func(*types.Vote) {},
	}
}

func start(c Config) Duties {
	d := New(c)
	c.Evidence.OnStored = d.OnEvidence
	d.StartHeight()
	return d
}

func beginBlock(n *parttest.Node, d Duties) []*types.Record {
	at := types.TimeOf(time.Now())
	records, err := d.BeginBlock(n.Chain.State().NewExecution(n.Chain.Next().Height, at, n.Self, n.Self))
	n.Must(err)
	return records
}

func encode(records ...*types.Record) []byte { return types.EncodeRecords(records) }

func TestLatePrecommitCountsOnlyFromItsValidator(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		built := 0
		c := testConfig(n)
		c.Build = func(consensus.BuildBlock) { built++ }
		c.HasCandidate = func() bool { return true }
		d := start(c)

		dave := parttest.Key("dave")
		n.Peers.Connect(dave)
		head := n.Commit()
		head.Block.Header.Time = types.TimeOf(time.Now()) // a forged block is older than the node
		isDaves := func(s types.CertificateSignature) bool { return s.Validator == dave }
		head.Certificate.Signatures = slices.DeleteFunc(head.Certificate.Signatures, isDaves)
		n.Must(d.OnCommit(head))
		d.StartHeight()

		if !d.DeferBuild(consensus.BuildBlock{Height: 2, Winner: n.Self}) {
			t.Fatal("the block does not wait for a connected validator")
		}

		late := n.Vote("dave", types.Precommit, 1, head.Certificate.Block)
		d.Observe(parttest.Key("bob"), late)
		if built != 0 {
			t.Fatal("a relayed precommit has ended the wait")
		}

		d.Observe(dave, late)
		if signed := beginBlock(n, d)[0].Certificate; built != 1 || !slices.ContainsFunc(signed.Signatures, isDaves) {
			t.Errorf("%d blocks are built, with the signers %+v", built, signed)
		}
	})
}

func TestEvidenceWaitsUntilABlockHasIt(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		d := start(testConfig(n))
		bob := parttest.Key("bob")

		n.Must(d.Receive(bob, p2p.KindEvidence, encode(n.Forged.DoubleSign("stranger", 1))))
		if d.NeedsBlock() {
			t.Fatal("evidence against a stranger asks for a block")
		}

		offense := n.Forged.DoubleSign("dave", 1)
		n.Must(d.Receive(bob, p2p.KindEvidence, encode(offense)))
		if records := beginBlock(n, d); !d.NeedsBlock() || len(records) != 2 || records[1].ID() != offense.ID() {
			t.Fatalf("the block starts with %v", records)
		}

		n.Commit(offense)
		d.StartHeight()
		n.Sent = nil
		d.Tick()
		if len(n.Sent) > 0 {
			t.Errorf("punished evidence is still sent: %v", n.Sent)
		}
	})
}

func TestUnjailOnceAndOnlyWhenVoting(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		suspended := true
		c := testConfig(n)
		c.Suspended = func() bool { return suspended }
		d := start(c)

		for n.Chain.State().Staking().CheckUnjail(n.Self) != nil {
			if n.Commit(n.Forged.Signers("alice")).Block.Header.Height > 50 {
				t.Fatal("no jail term has ended")
			}
		}

		submitted := func() int {
			d.Tick()
			n.Admission.VerifyNext()
			return n.Pool.Stats().Size
		}
		if submitted() != 0 {
			t.Fatal("a validator that cannot vote leaves the jail")
		}

		suspended = false
		if first, second := submitted(), submitted(); first != 1 || second != 1 {
			t.Errorf("the pool has %d and then %d records, want one", first, second)
		}
	})
}

func TestSystemRecordsOfAProposal(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		d := start(testConfig(n))
		bob := parttest.Key("bob")
		signers, transfer := n.Forged.Signers(), n.Forged.Transfer("anna", "ben", 1)

		if d.Receive(bob, p2p.KindSystemRecords, encode(transfer)) == nil {
			t.Error("a transfer is accepted without verification")
		}

		n.Must(d.Receive(bob, p2p.KindSystemRecords, encode(signers)))
		found := d.SystemRecordsOf(&types.Proposal{RecordIDs: []types.Hash{signers.ID(), transfer.ID()}})
		if len(found) != 1 || found[0].ID() != signers.ID() {
			t.Errorf("found %v", found)
		}
	})
}

func TestRequestedBlockIsPaced(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		d := start(testConfig(n))

		n.Must(d.Receive(parttest.Key("stranger"), p2p.KindBlockNeeded, EncodeBlockNeeded(1)))
		n.Must(d.Receive(parttest.Key("bob"), p2p.KindBlockNeeded, EncodeBlockNeeded(3)))
		if d.NeedsBlock() {
			t.Fatal("the request of a stranger, or for a distant height, counts")
		}

		n.Must(d.Receive(parttest.Key("bob"), p2p.KindBlockNeeded, EncodeBlockNeeded(1)))
		if !d.NeedsBlock() || d.IsBlockDue() {
			t.Fatalf("at once: needed %v, due %v", d.NeedsBlock(), d.IsBlockDue())
		}

		n.Wait(Pace)
		if !d.IsBlockDue() {
			t.Error("the block is not due")
		}
	})
}

func TestMetricsListEachValidator(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		if got := testutil.CollectAndCount(newStakingCollector(n.Chain), "posnet_staking_voting_stake"); got != 4 {
			t.Errorf("%d of 4 validators have a voting stake", got)
		}
	})
}

func TestNoneRejectsMessagesOfStaking(t *testing.T) {
	err := None(Config{}).Receive(parttest.Key("bob"), p2p.KindBlockNeeded, EncodeBlockNeeded(1))
	if !errors.Is(err, errNoStaking) {
		t.Errorf("got %v", err)
	}
}
