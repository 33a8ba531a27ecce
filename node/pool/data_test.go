package pool

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func transferWithData(from int, nonce uint64) types.VerifiedRecord {
	r := *signedTransfer(from, nonce, 0).Record()
	r.Data = make([]byte, types.MaxDataBytes)

	return verifiedRecord(r)
}

func TestDataLeavesRoomForOtherRecords(t *testing.T) {
	const fit = maxDataBytes / types.MaxDataBytes

	p := newPool()
	for i := range fit - 1 {
		wantError(t, p.Add(transferWithData(100+i, 0), 1), "")
	}

	pair := []types.VerifiedRecord{transferWithData(1, 0), transferWithData(2, 0)}
	if _, err := p.AddAll(pair, 1); !errors.Is(err, errDataFull) || p.Stats().Size != fit-1 {
		t.Fatalf("two records for one place: %v, and the pool has %+v", err, p.Stats())
	}

	wantError(t, p.Add(pair[0], 1), "")
	wantError(t, p.Add(pair[1], 1), errDataFull.Error())
	wantError(t, p.Add(signedTransfer(3, 0, 1), 1), "")

	p.Commit(newBlock(pair[0]), 2)
	wantError(t, p.Add(pair[1], 2), "")
}

// Queued records become ready without a further check.
func TestNonceGapsDoNotBypassTheDataLimit(t *testing.T) {
	p := newPool()
	for signer := range 30 {
		for nonce := range uint64(100) {
			p.Add(transferWithData(signer, nonce+1), 1)
		}
		wantError(t, p.Add(signedTransfer(signer, 0, 1), 1), "")
	}

	total := 0
	for r := range p.Ready() {
		total += len(r.Record().Data)
	}
	if total != maxDataBytes {
		t.Errorf("the pool has %d bytes of data, want %d", total, maxDataBytes)
	}
}
