package testchain

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/types"
)

// FeatureChainBlocks is the number of blocks of FeatureChain.
const FeatureChainBlocks = 40

// FeatureChain returns a chain with all features: records of every type, empty blocks, later
// rounds, certificates of later rounds, changes of validators, long
// intervals, and a guest that wins.
func FeatureChain() *Chain { return newFeatureChain(true) }

// FeatureChainWithoutGuests returns the same chain on a network without guests.
func FeatureChainWithoutGuests() *Chain { return newFeatureChain(false) }

func newFeatureChain(guests bool) *Chain {
	g := Genesis(map[string]uint64{"alice": 30, "bob": 27, "carol": 23, "dave": 20}, "anna", "ben", "cleo")
	g.Params.Guests = guests
	c := New(g)
	for height := 1; height <= FeatureChainBlocks; height++ {
		c.addFeatureBlock(height)
	}
	return c
}

func (c *Chain) addFeatureBlock(height int) {
	var records []*types.Record
	if height%5 != 0 {
		records = append(records, c.Transfer("anna", "ben", uint64(height)), c.Mint(Account("cleo"), 5, 0), c.Mint(OpenAccount("class"), 7, 1))
	}
	guests := c.Genesis.Params.Guests
	switch height {
	case 3:
		records = append(records, c.Reading("class", 66))
		if guests {
			records = append(records, c.EnterGuest("guest", "bob", 60, 70))
		}
	case 6:
		records = append(records, c.Stake("erin", 25))
	case 12:
		records = append(records, c.Stake("dave", 0), c.Stake("alice", 45))
	case 20:
		records = append(records, c.Stake("bob", 30))
	case 30:
		if guests {
			records = append(records, c.RemoveGuest("guest"))
		}
	}
	options := BlockOptions{}
	if height == 15 || height == 35 { // the ids of unsigned records expire
		options.Interval = 3 * time.Hour
	}
	switch {
	case height%7 == 0:
		options.Round = 1
	case height%11 == 0:
		options.CertificateRound = 2
	}
	switch winner, proposer := c.Next.ProposerAt(options.Round); {
	case winner == proposer:
	case height < 30: // a guest won: the block needs its reading, and the guest enters another one
		bpm := uint64(60 + height)
		records = append(records, c.GuestReading("guest", bpm), c.EnterGuest("guest", "bob", 60, bpm+1))
	default: // the guest has left: use the next round
		options.Round++
	}
	c.AddWithOptions(options, records...)
}

// TransferChain returns a chain of blocks with signed transfers between a thousand accounts.
func TransferChain(blocks, records int) *Chain {
	const accounts = 1000
	people := make([]string, accounts)
	for i := range people {
		people[i] = fmt.Sprint("person ", i)
	}
	c := New(Genesis(map[string]uint64{"alice": 30, "bob": 27, "carol": 23, "dave": 20}, people...))
	at := 0
	for range blocks {
		list := make([]*types.Record, records)
		for i := range list {
			list[i] = c.Transfer(people[at%accounts], people[(at*7+1)%accounts], 1)
			at++
		}
		c.Add(list...)
	}
	return c
}
