package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestDefaultLimits(t *testing.T) {
	key := types.GenerateKey()
	transfer := NewAccount(key, types.Hash{1}, 1).Transfer(AccountOf("shop"), 1)

	record, err := json.Marshal(message.CommittedRecord{Record: message.Item{Record: transfer, WithID: true, WithTime: true}})
	if err != nil {
		t.Fatal(err)
	}

	var c Client
	c.SetLimits(Limits{})

	for name, test := range map[string]struct {
		item  string
		count int
		want  error
	}{
		"records of the largest block":     {string(record), types.MaxBlockRecords, nil},
		"accounts of the largest snapshot": {`{"account":"","balance":1,"nonce":1}`, 350_000, nil},
		"empty items":                      {`{}`, 600_000, ErrTooLarge},
		"fields":                           {`{"a":0,"b":0,"c":0,"d":0,"e":0,"f":0}`, 350_000, ErrTooLarge},
	} {
		list := "[" + strings.Repeat(test.item+",", test.count-1) + test.item + "]"

		if err := c.limits.Load().read(new(bytes.Buffer), strings.NewReader(list)); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", name, err, test.want)
		}
	}
}

func TestManualStatesTheLimits(t *testing.T) {
	const row = "response of a node"

	var c Client
	c.SetLimits(Limits{})
	limits := c.limits.Load()

	limitstest.Expect(t, row, 0, limits.Bytes)
	limitstest.Expect(t, row, 2, limits.Values)

	maxItems := limitstest.Figure(t, row, 3)
	for _, n := range []int{maxItems, maxItems + 1} {
		frame := `{"status":200,"response":[` + strings.Repeat("0,", n-1) + "0]}"

		if err := limits.read(new(bytes.Buffer), strings.NewReader(frame)); errors.Is(err, ErrTooLarge) != (n > maxItems) {
			t.Errorf("with %d items: got %v, want an error only beyond %d", n, err, maxItems)
		}
	}
}
