package accountfilter

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func TestRecords(t *testing.T) {
	user := types.KeyedAccount(types.PublicKey{1})
	validator := types.PublicKey{2}
	guest := types.PublicKey{3}
	b := &types.Block{Records: []*types.Record{
		{Type: types.Signers},
		{Type: types.Transfer, Sender: types.Genesis, Receiver: user},
		{Type: types.Reading, Sender: user},
		{Type: types.Delegate, Sender: user, Validator: validator},
		{Type: types.Undelegate, Sender: user, Validator: validator},
		{Type: types.StakeChange, Validator: validator},
		{Type: types.Unjail, Validator: validator},
		{Type: types.Equivocation, DoubleSign: &types.DoubleSign{Validator: validator}},
		{Type: types.Entry, Session: guest, Validator: validator},
		{Type: types.Leave, Session: guest},
	}}

	for account, want := range map[types.Account][]uint32{
		{}:                                    {1, 2, 3, 4, 5, 6, 7, 8, 9},
		types.Genesis:                         {1},
		user:                                  {1, 2, 3, 4},
		types.KeyedAccount(validator):         {3, 4, 5, 6, 7},
		types.KeyedAccount(guest):             {8, 9},
		types.KeyedAccount(types.PublicKey{}): nil,
	} {
		var got []uint32
		for _, r := range Records(b, account) {
			got = append(got, r.Index)
		}
		if !slices.Equal(got, want) {
			t.Errorf("account %q: got %v, want %v", account, got, want)
		}
	}
}
