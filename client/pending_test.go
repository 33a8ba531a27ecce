package client_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// Release 0.8.0 stored t as a number with nanoseconds.
func TestStoredPendingKeepsEachDigit(t *testing.T) {
	const nanoseconds = 1_700_000_000_123_456_789
	old := fmt.Sprintf(`{"networkId":"%s","height":4,"record":{"sender":"%s","receiver":"%s","amount":7,"t":%s},"reverts":2}`,
		types.Hash{1}, types.Genesis, shop, types.Time(nanoseconds))

	original := convertJSON[client.Pending](t, json.RawMessage(old))
	copied := convertJSON[client.Pending](t, convertJSON[any](t, original)) // with a float64 for each number

	if copied.Record.Time != nanoseconds || copied.Record.ID() != original.Record.ID() {
		t.Errorf("the record %+v has become %+v", original.Record, copied.Record)
	}
	if copied.NetworkID != (types.Hash{1}) || copied.Height != 4 || copied.Reverts != 2 {
		t.Errorf("%s has become %+v", old, copied)
	}
}

func convertJSON[T any](t *testing.T, value any) (result T) {
	t.Helper()

	text, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(text, &result)
	}
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestChangedCopyOfCommittedPaymentIsNotDropped(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	pending := submitPayment(t, n, 5)
	resultOf(n.Resolve(t.Context(), pending, client.SendOptions{})).want(t, client.Committed, "")

	pending.Record.Time++
	pending.Record.Finalize()
	resultOf(n.Resolve(t.Context(), pending, client.SendOptions{Key: &payer})).want(t, client.Unknown, "signature")
}
