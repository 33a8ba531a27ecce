package rpc_test

import (
	"encoding/json"
	"math"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// transferWithData returns a transfer whose numbers have the most digits.
func transferWithData(size int) *types.Record {
	account := types.KeyedAccount(seededKey(2).Public())
	r := types.Record{
		Type: types.Transfer, Sender: account, Receiver: account, Data: make([]byte, size),
		Time: math.MaxInt64, Amount: types.MaxAmount, Nonce: types.MaxAmount,
	}

	return r.Sign(network, seededKey(2))
}

func TestListsAreBoundedInBytes(t *testing.T) {
	f := newFakeBackend()
	records := slices.Repeat([]*types.Record{transferWithData(4096)}, 900)
	for range 3 {
		f.pool = records
		f.commit()
	}
	f.pool = records
	s := connect(t, serve(t, f, rpc.Options{}))

	var blocks struct{ Response message.Blocks }
	json.Unmarshal([]byte(s.request(`{"op":"blocks"}`)), &blocks)
	if got := blocks.Response; len(got.Blocks) != 2 || got.Next != 2 {
		t.Errorf("%d blocks, next %d", len(got.Blocks), got.Next)
	}

	var pool struct{ Response message.Pool }
	text := s.request(`{"op":"pool","args":{"offset":100,"ids":true,"times":true}}`)
	json.Unmarshal([]byte(text), &pool)
	if got := pool.Response; len(text) > 6e6 || len(got.Pool)+got.More != 800 {
		t.Errorf("%d bytes, %d records and %d more", len(text), len(got.Pool), got.More)
	}
}

// Clients accept message.MaxResponseBytes.
func TestLargestResponseFitsReadLimit(t *testing.T) {
	size := func(v any) int {
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return len(text)
	}
	certificate := &types.Certificate{Signatures: make([]types.CertificateSignature, 100)}
	empty := message.NewBlock(&types.Block{}, certificate, "", message.BlockOptions{Certified: true})
	headers := message.MaxBlocks * size(empty)

	for _, data := range []int{0, 1, 8, 16, 256, 4096} {
		r := transferWithData(data)
		count := min(types.MaxBlockRecords, types.MaxBlockBytes/len(r.Raw()))
		item := message.Item{Record: r, PrevRecordID: r.ID(), WithID: true, WithTime: true}

		blocks := headers + count*size(item)
		event := count * size(message.CommittedRecord{Height: types.MaxAmount, Time: 1, Record: item})
		if max(blocks, event) > message.MaxResponseBytes*9/10 {
			t.Errorf("with %d bytes of data, blocks take %d bytes, and an event %d", data, blocks, event)
		}
	}
}
