package admission

import (
	"context"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// copies returns a request with many copies of a record.
func copies(r *types.Record, count int) request {
	out := request{records: make([]*types.Record, count), result: make(chan error, 1)}
	for i := range out.records {
		out.records[i] = r
	}
	return out
}

// Clients are rejected when the queue is full.
func TestQueueLimit(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		record := f.transfer("alice", 1, 0)
		for range maxQueuedRecords / 1000 {
			if err := f.queue.push(copies(record, 1000)); err != nil {
				t.Fatal(err)
			}
		}
		if err := f.queue.push(copies(record, 1)); err != errQueueFull {
			t.Errorf("one record too many: %v", err)
		}
		stake := copies(record, 1)
		if stake.stakeChanges = true; f.queue.push(stake) != nil {
			t.Error("a stake change has no room")
		}
		if !f.IsVerifying(record.ID()) || f.IsVerifying(types.Hash{1}) {
			t.Error("the records in the queue are not known")
		}
		f.queue.release(f.queue.popBatch(maxVerifyBatch)[0].records)
		if err := f.queue.push(copies(record, 10)); err != nil {
			t.Errorf("after a batch: %v", err)
		}
	})
}

// An empty queue accepts a request that is larger than its limit.
func TestQueueAcceptsLargeRequest(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		record := f.transfer("alice", 1, 0)
		if err := f.submit(record); err != nil { // the pool saves a hundred thousand verifications
			t.Fatal(err)
		}
		if err := f.queue.push(copies(record, maxQueuedRecords+1)); err != nil {
			t.Error(err)
		}
		for f.VerifyNext() {
		}
		if f.IsVerifying(record.ID()) || f.queue.len() != 0 {
			t.Errorf("%d records are left", f.queue.len())
		}
	})
}

// await waits for the result of Submit.
func await(result <-chan error, err error) error {
	if err != nil {
		return err
	}
	return <-result
}

// Run verifies what arrives, and rejects what is left when the node stops.
func TestRun(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { f.Run(ctx); close(ended) }()
		for nonce := range uint64(3) {
			if err := await(f.Submit([]*types.Record{f.transfer("alice", 1, nonce)})); err != nil {
				t.Error(err)
			}
			time.Sleep(time.Second)
		}
		f.CheckLag = func() error { cancel(); <-ended; return nil }
		if err := await(f.Submit([]*types.Record{f.transfer("alice", 1, 3)})); err != errdefs.ErrStopping {
			t.Errorf("a node that has stopped: %v", err)
		}
	})
	run(t, func(t *testing.T, f *fixture) {
		result, err := f.Submit([]*types.Record{mint(1)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		f.Run(ctx)
		if err := <-result; err != errdefs.ErrStopping {
			t.Errorf("a record that waited: %v", err)
		}
	})
}

func TestVerifyMany(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		records := make([]*types.Record, 2*maxVerifyBatch+7)
		for i := range records {
			records[i] = &types.Record{Type: types.Reading, Sender: testchain.Account("alice"), BPM: 70, Nonce: uint64(i)}
			records[i].Sign(f.genesis().Network(), testchain.Key("alice"))
		}
		const invalid = maxVerifyBatch + 3
		records[invalid].Signature[0]++
		verified, errs := f.Verifier.Verify(records)
		for i := range records {
			if (errs[i] != nil) != (i == invalid) || errs[i] == nil && verified[i].Record() != records[i] {
				t.Fatalf("record %d: %v", i, errs[i])
			}
		}
	})
}
