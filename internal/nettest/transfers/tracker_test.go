package transfers

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestCommitTimeoutMovesTransfersToTheNextNode(t *testing.T) {
	p := openPipeline(1, PipelineOptions{Nodes: 3, BatchSize: 5, InFlight: 2})
	last, _ := send(t, p, 0, at(0))

	// Each node gets the whole timeout, and the first one follows the last.
	for i, node := range []int{1, 2, 0} {
		timeout := at(time.Duration(i+1) * time.Minute)
		wantNonces(t, sendAll(t, p, 0, timeout.Add(-1)))

		r, records := send(t, p, 0, timeout)
		wantNonces(t, records, 0, 1)
		if r.Node != node || r.Session <= last.Session {
			t.Errorf("got node %d in session %d, want node %d after session %d", r.Node, r.Session, node, last.Session)
		}
		last = r
	}
}

func TestCommitTimeoutRunsForTheOldestPendingTransfer(t *testing.T) {
	p := openPipeline(1, PipelineOptions{Nodes: 2, BatchSize: 1, InFlight: 3})
	_, first := send(t, p, 0, at(0))
	send(t, p, 0, at(10*time.Second))
	send(t, p, 0, at(20*time.Second))
	p.Stop()
	p.OnBlock(1, first, time.Time{}, ignoreCommit)

	wantNonces(t, sendAll(t, p, 0, at(69*time.Second)))
	wantNonces(t, sendAll(t, p, 0, at(70*time.Second)), 1, 2)
}

func TestRejectedTransfersReturnToTheirNodeOldestFirst(t *testing.T) {
	p := openPipeline(1, PipelineOptions{Nodes: 2, BatchSize: 2, InFlight: 8})
	var requests []*Request
	for range 4 {
		r, _ := send(t, p, 0, at(0))
		requests = append(requests, r)
	}
	p.Stop()

	for _, i := range []int{3, 0, 2} {
		p.Finish(requests[i], Overloaded, at(0))
	}
	p.Finish(requests[1], Accepted, at(0))
	p.OnBlock(1, decodeRecords(t, requests[0])[:1], time.Time{}, ignoreCommit)

	r, records := send(t, p, 0, at(time.Second))
	if r.Node != 0 || r.Session != requests[0].Session {
		t.Errorf("the sender has changed to node %d in session %d", r.Node, r.Session)
	}
	wantNonces(t, records, 1, 4)
	wantNonces(t, sendAll(t, p, 0, at(time.Second)), 5, 6, 7)
}

func TestLostConnectionChangesTheNodeOnce(t *testing.T) {
	p := openPipeline(1, PipelineOptions{Nodes: 5, BatchSize: 1, InFlight: 3})
	accepted, _ := send(t, p, 0, at(0))
	unanswered, _ := send(t, p, 0, at(0))
	rejected, _ := send(t, p, 0, at(0))

	p.Finish(accepted, Accepted, at(0))
	p.Disconnect(accepted, at(0))
	r, records := send(t, p, 0, at(0))
	if r.Node != 1 {
		t.Errorf("the sender has changed to node %d, want 1", r.Node)
	}

	p.Finish(unanswered, Unreachable, at(0))
	p.Finish(rejected, Overloaded, at(0))
	wantNonces(t, append(records, sendAll(t, p, 0, at(time.Second))...), 0, 1, 2)
}

func TestRecordsOfOtherClientsAreIgnored(t *testing.T) {
	p := openPipeline(1, PipelineOptions{BatchSize: 1, InFlight: 1})
	_, records := send(t, p, 0, at(0))

	mint := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: records[0].Sender, Amount: 1}
	p.OnBlock(1, []*types.Record{mint, records[0]}, time.Time{}, ignoreCommit)

	if _, inFlight, err := p.Progress(); inFlight != 0 || err != nil {
		t.Errorf("%d are in flight, error %v", inFlight, err)
	}
}

func TestFirstViolationIsReported(t *testing.T) {
	p := openPipeline(1, PipelineOptions{BatchSize: 2, InFlight: 2})
	_, records := send(t, p, 0, at(0))

	p.OnBlock(7, []*types.Record{records[1], records[0]}, time.Time{}, ignoreCommit)
	p.Fail(errors.New("a later violation"))

	want := "block 7 has the transfer with nonce 1 of account " + records[1].Sender.String()
	if _, inFlight, err := p.Progress(); inFlight != 1 || err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("%d are in flight with the error %v, want 1 and %q", inFlight, err, want)
	}
}
