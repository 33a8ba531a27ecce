package blocksync

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/types"
)

// watch makes the peers 1 to 4 equal validators, with this traffic on their bulk links.
func (f *fixture) watch(traffic func(peer types.PublicKey) p2p.Traffic) {
	var list []types.Validator
	for i := 1; i <= 4; i++ {
		list = append(list, types.Validator{Name: fmt.Sprint("v", i), Key: peer(i), VRFKey: peer(i), Stake: 1, EligibleFrom: 1})
	}
	validators, err := types.NewValidatorSet(list)
	if err != nil {
		f.t.Fatal(err)
	}

	f.Line = congestion.New(func(key types.PublicKey, link p2p.LinkKind) p2p.Traffic {
		if link != p2p.BulkLink {
			return p2p.Traffic{}
		}
		return traffic(key)
	}, clock.System{}, time.Second)
	f.Line.SetValidators(validators)
}

func (f *fixture) drip(peers ...types.PublicKey) {
	f.watch(func(key types.PublicKey) p2p.Traffic {
		if slices.Contains(peers, key) {
			return p2p.Traffic{Arriving: 1}
		}
		return p2p.Traffic{}
	})
}

func (f *fixture) pollFor(seconds int) {
	for range seconds {
		f.wait(time.Second)
		f.Poll()
	}
}

func TestOneDrippingPeerDelaysNoRequest(t *testing.T) {
	run(t, 3, 10, func(f *fixture) {
		f.drip(peer(2))
		f.Poll()
		f.wait(hedgeDelay)

		f.expectRequests(request{peer(2), 1}, request{peer(1), 1})
	})
}

func TestClientWaitsForResponsesOfMoreThanAThird(t *testing.T) {
	run(t, 3, 10, func(f *fixture) {
		f.drip(peer(1), peer(2), peer(3))
		f.Poll()
		f.pollFor(30)

		f.expectRequests(request{peer(2), 1}, request{peer(1), 1})
	})
}

func TestOnlySourceIsNotAskedAgainWhileItResponds(t *testing.T) {
	run(t, 1, 10, func(f *fixture) {
		f.drip(peer(1))
		f.Poll()
		f.pollFor(30)
		f.expectRequests(request{peer(1), 1})

		f.drip()
		f.Poll()
		f.expectRequests(request{peer(1), 1})
	})
}

func TestBusyLineDelaysOnlyTheRequestForNearBlocks(t *testing.T) {
	for height, isDelayed := range map[uint64]bool{smallGap: true, smallGap + 1: false} {
		run(t, 1, height, func(f *fixture) {
			start := time.Now()
			f.watch(func(types.PublicKey) p2p.Traffic {
				return p2p.Traffic{Offered: 1e6, Backlog: 1e6 - time.Since(start).Milliseconds()}
			})
			f.Line.IsFull()
			f.wait(time.Second)

			f.Poll()
			if isDelayed {
				f.pollFor(1)
				f.expectRequests()
				f.pollFor(1)
			}
			f.expectRequests(request{peer(1), 1})
		})
	}
}
