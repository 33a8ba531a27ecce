package health

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

func TestCheckHeartbeat(t *testing.T) {
	for name, c := range map[string]struct {
		uptime  time.Duration
		isStuck bool
	}{
		"it has just run": {time.Hour, false},
		"at the limit":    {time.Hour + time.Minute, false},
		"above the limit": {time.Hour + time.Minute + 1, true},
	} {
		if err := checkHeartbeat(c.uptime, time.Hour, time.Minute); (err != nil) != c.isStuck {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestReachesValidator(t *testing.T) {
	validators, err := testchain.Genesis(map[string]uint64{"validator": 1}).ValidatorSet()
	if err != nil {
		t.Fatal(err)
	}

	validator, self, other := parttest.Key("validator"), parttest.Key("self"), parttest.Key("other")
	linkedTo := func(keys ...types.PublicKey) peers.Peer {
		return peers.Peer{Key: other, Info: peers.NodeInfo{Connected: keys}}
	}

	for name, c := range map[string]struct {
		self      types.PublicKey
		connected []peers.Peer
		want      bool
	}{
		"a validator without peers": {validator, nil, true},
		"a full node without peers": {self, nil, false},
		"next to a validator":       {self, []peers.Peer{{Key: validator}}, true},
		"behind another full node":  {self, []peers.Peer{linkedTo(self, validator)}, true},
		"among full nodes":          {self, []peers.Peer{linkedTo(self)}, false},
	} {
		if got := reachesValidator(c.self, validators, func() []peers.Peer { return c.connected }); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestIsIsolated(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)

	for name, c := range map[string]struct {
		seenAt time.Time
		want   bool
	}{
		"it never reached a validator": {time.Time{}, true},
		"within the grace period":      {now.Add(-5*time.Second + 1), false},
		"at its end":                   {now.Add(-5 * time.Second), true},
	} {
		if got := isIsolated(c.seenAt, now); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
