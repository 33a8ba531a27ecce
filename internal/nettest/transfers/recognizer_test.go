package transfers

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestRecognizerKnowsAllRecordsOfALoad(t *testing.T) {
	for faucetMax, dataBytes := range map[uint64]int{3: 0, 1 << 30: 7} {
		c := newUnfundedChain(Options{Rate: 10, Nodes: 2, DataBytes: dataBytes, FaucetMax: faucetMax})
		c.run(tick, always(Accepted))
		c.OnBlock(1, c.pool, c.now)
		c.run(time.Second, always(Accepted))

		recognizer := NewRecognizer(faucetMax, dataBytes)
		known := 0
		for _, r := range c.pool {
			if recognizer.Observe(r) {
				known++
			}
		}
		if known != accounts+11 {
			t.Errorf("faucet limit %d: %d records are known, want %d mints and 11 transfers", faucetMax, known, accounts)
		}
	}
}

func TestRecognizerIgnoresOtherRecords(t *testing.T) {
	const faucetMax = 5
	first := types.KeyedAccount(types.PublicKey{1})
	second := types.KeyedAccount(types.PublicKey{2})
	stranger := types.KeyedAccount(types.PublicKey{3})
	transfer := func(from, to types.Account, amount uint64) *types.Record {
		return &types.Record{Type: types.Transfer, Sender: from, Receiver: to, Amount: amount}
	}

	recognizer := NewRecognizer(faucetMax, 0)
	recognizer.Observe(transfer(types.Genesis, first, faucetMax))
	recognizer.Observe(transfer(types.Genesis, second, faucetMax))

	for name, r := range map[string]*types.Record{
		"a mint of another amount":        transfer(types.Genesis, stranger, faucetMax-1),
		"a mint for an open account":      transfer(types.Genesis, types.OpenAccount([16]byte{1}), faucetMax),
		"a transfer of the minted amount": transfer(first, second, faucetMax),
		"a transfer to another account":   transfer(first, stranger, 1),
		"a transfer from another account": transfer(stranger, first, 1),
		"a transfer with data":            {Type: types.Transfer, Sender: first, Receiver: second, Amount: 1, Data: []byte{1}},
		"a record that is not a transfer": {Type: types.Delegate, Sender: first, Receiver: second, Amount: 1},
	} {
		if recognizer.Observe(r) {
			t.Errorf("%s counts as part of a load", name)
		}
	}
}
