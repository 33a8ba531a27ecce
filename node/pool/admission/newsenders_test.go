package admission

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// note returns a transfer of data without tokens.
func (f *fixture) note(from string, nonce uint64) *types.Record {
	account := testchain.Account(from)
	r := &types.Record{
		Type: types.Transfer, Sender: account, Receiver: account, Data: []byte{1}, Nonce: nonce, Time: f.now(),
	}

	return r.Sign(f.genesis().Network(), testchain.Key(from))
}

func TestNewSendersArePaced(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.commit(f.note("known", 0))

		// All of the largest request is available at once.
		if !f.newSenders.AllowN(time.Now(), message.MaxMergeRecords-1) {
			t.Fatal("the largest request does not fit")
		}
		first := f.note("first", 0)
		if err := f.submit(first); err != nil {
			t.Fatal(err)
		}

		reading := &types.Record{Type: types.Reading, Sender: testchain.Account("reader"), BPM: 1, Time: f.now()}
		for _, r := range []*types.Record{f.note("late", 0), reading.Sign(f.genesis().Network(), testchain.Key("reader"))} {
			if err := f.submit(r); !errors.Is(err, errTooManyNewSenders) || f.Pool.Has(r.ID()) {
				t.Errorf("%v above the limit: %v", r.Type, err)
			}
		}

		for name, records := range map[string][]*types.Record{
			"a sender with tokens":         {f.note("alice", 0)},
			"a sender with a nonce":        {f.note("known", 1)},
			"a retry with the next record": {first, f.note("first", 1)},
			"a sender that expects tokens": {f.transfer("payee", 1, 0)},
			"a mint":                       {mint(1)},
			"a reading of an open account": {{Type: types.Reading, Sender: openAccount(2), BPM: 1}},
		} {
			if err := f.submit(records...); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}

		time.Sleep(time.Second)
		accepted := 0
		for i := range newSendersPerSecond + 10 {
			if f.submit(f.note(fmt.Sprint(i), 0)) == nil {
				accepted++
			}
		}
		if accepted != newSendersPerSecond {
			t.Errorf("%d new senders were accepted after a second", accepted)
		}
	})
}
