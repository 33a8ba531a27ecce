package consensus

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// These tests need more validators than a transcript can name.

// findAction returns the last action of a type.
func findAction[A Action](actions []Action) (found A, ok bool) {
	for _, action := range actions {
		if a, isA := action.(A); isA {
			found, ok = a, true
		}
	}
	return found, ok
}

func fireGossipTimer(core *Core) []Action { return core.Step(TimerFired{core.timers[GossipTimer]}) }

func announceCandidate(core *Core, validator types.PublicKey) {
	core.Step(MessageReceived{types.AssumeVerified(&types.Candidate{Height: 1, Validator: validator})})
}

// The first timer follows progress, and each later one is a stall.
func TestLargeNetworkGossipsSlowlyUntilThirdStall(t *testing.T) {
	for validators, wantMillis := range map[int][]int64{
		25:  {250, 250, 250, 250, 250},
		26:  {500, 500, 500, 250, 250},
		100: {1000, 1000, 1000, 250, 250},
	} {
		core, set := newCoreWithValidators(t, validators)
		for range 5 { // an idle height does not stall
			fireGossipTimer(core)
		}
		announceCandidate(core, set.At(1).Key)

		var millis []int64
		for range wantMillis {
			next, _ := findAction[SetTimer](fireGossipTimer(core))
			millis = append(millis, next.After.Milliseconds())
		}

		if !slices.Equal(millis, wantMillis) {
			t.Errorf("%d validators: the intervals are %v ms, want %v", validators, millis, wantMillis)
		}
	}
}

func TestNodeBroadcastsMoreOftenWithoutLinksToQuorum(t *testing.T) {
	for name, tt := range map[string]struct{ validators, disconnected, firstBroadcast int }{
		"links to a quorum":         {33, 10, 33},
		"links to two thirds":       {33, 11, 3},
		"a smaller network":         {31, 11, 2},
		"a small network":           {15, 5, 1},
		"no links to any validator": {33, 32, 1},
	} {
		core, set := newCoreWithValidators(t, tt.validators)
		for i := range tt.disconnected {
			core.Step(PeerConnectionChanged{Validator: set.At(1 + i).Key})
		}
		fireGossipTimer(core) // the new height was progress

		for status := 1; status <= tt.firstBroadcast; status++ {
			actions := fireGossipTimer(core)
			_, toAll := findAction[BroadcastRoundStatus](actions)
			_, toOne := findAction[SendTo](actions)

			if toAll == toOne || toAll != (status == tt.firstBroadcast) {
				t.Errorf("%s: status %d goes to all: %t, to one: %t", name, status, toAll, toOne)
			}
		}
	}
}

// isAnswered sends the status of a peer that is behind.
func isAnswered(core *Core, peer string) bool {
	return len(core.Step(RoundStatusReceived{From: testKey(peer), Status: RoundStatus{POLRound: types.NoRound}})) > 0
}

// A correct peer sends at most one status in 250 ms.
func TestPeerGetsTwiceTheResponsesThatItNeeds(t *testing.T) {
	for _, tt := range []struct {
		validators int
		isActive   bool
		interval   time.Duration
	}{
		{4, false, 2 * time.Second},
		{4, true, 250 * time.Millisecond},
		{51, true, 750 * time.Millisecond},
	} {
		core, set := newCoreWithValidators(t, tt.validators)
		if tt.isActive {
			announceCandidate(core, set.At(1).Key)
		}

		responses := 0
		for range 20 {
			if isAnswered(core, "peer") {
				responses++
			}
		}

		if want := 2 * int(tt.interval/(250*time.Millisecond)); responses != want {
			t.Errorf("%d responses in %v, want %d", responses, tt.interval, want)
		}
	}
}

func TestNumberOfAnsweredPeersIsLimitedUntilNextTimer(t *testing.T) {
	core, _ := newCoreWithValidators(t, 4)
	for i := range maxTrackedPeers {
		if !isAnswered(core, fmt.Sprint("peer ", i)) {
			t.Fatalf("peer %d gets no response", i)
		}
	}

	if isAnswered(core, "late") {
		t.Error("a peer above the limit gets a response")
	}

	fireGossipTimer(core)
	if !isAnswered(core, "late") {
		t.Error("the limit outlasts the timer")
	}
}
