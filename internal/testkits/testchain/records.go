package testchain

import (
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// Account returns the keyed account of a name.
func Account(name string) types.Account { return types.KeyedAccount(Key(name).Public()) }

// OpenAccount returns the open account of a name.
func OpenAccount(name string) types.Account {
	hash := types.SumHash([]byte(name))
	return types.OpenAccount([16]byte(hash[:]))
}

// sign sets the time and the next nonce of a record, and signs it.
func (c *Chain) sign(signer string, r *types.Record) *types.Record {
	key := Key(signer)
	r.Nonce, r.Time = c.nonces[key.Public()], c.now()
	c.nonces[key.Public()]++
	return r.Sign(c.network, key)
}

// now returns a record time for the next block.
func (c *Chain) now() types.Time { return c.Next.Head.Time.Add(time.Millisecond) }

// Transfer returns a signed transfer.
func (c *Chain) Transfer(from, to string, amount uint64) *types.Record {
	return c.sign(from, &types.Record{Type: types.Transfer, Sender: Account(from), Receiver: Account(to), Amount: amount})
}

// Mint returns a transfer of the faucet. Records for the same block need different values of n.
func (c *Chain) Mint(to types.Account, amount uint64, n int) *types.Record {
	r := &types.Record{Type: types.Transfer, Time: c.now() + types.Time(n), Sender: types.Genesis, Receiver: to, Amount: amount}
	return r.Finalize()
}

// Reading returns a reading of an open account.
func (c *Chain) Reading(of string, bpm uint64) *types.Record {
	return (&types.Record{Type: types.Reading, Time: c.now(), Sender: OpenAccount(of), BPM: bpm}).Finalize()
}

// Stake returns a stake change. A stake of 0 removes the validator.
func (c *Chain) Stake(name string, stake uint64) *types.Record {
	keys := KeysOf(name)
	c.names[keys.Sign.Public()] = name
	return c.sign("authority", &types.Record{
		Type: types.StakeChange, Validator: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Name: name, Stake: stake,
	})
}

// EnterGuest returns a record that adds a guest to the draw or updates its reading.
func (c *Chain) EnterGuest(guest, host string, balance, bpm uint64) *types.Record {
	return c.sign(guest, &types.Record{Type: types.Entry, Session: Key(guest).Public(), Validator: Key(host).Public(), Amount: balance, BPM: bpm})
}

// GuestReading returns the reading that a block won by a guest must contain.
func (c *Chain) GuestReading(guest string, bpm uint64) *types.Record {
	return c.sign(guest, &types.Record{Type: types.Reading, Sender: Account(guest), BPM: bpm})
}

// RemoveGuest returns a record that removes a guest from the draw.
func (c *Chain) RemoveGuest(guest string) *types.Record {
	return c.sign(guest, &types.Record{Type: types.Leave, Session: Key(guest).Public()})
}

func sortedKeys(m map[string]uint64) []string { return slices.Sorted(maps.Keys(m)) }
