package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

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
