package wallet

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestSchedule(t *testing.T) {
	late := message.Delegations{Head: 47, EpochEnd: 48, EpochDelay: 27, Awaited: []string{"alice"}}

	for name, tt := range map[string]struct {
		version          uint32
		height, epochEnd uint64
		now              message.Delegations
		note             string
	}{
		"the end of an epoch":  {version: 2, height: 20, epochEnd: 20},
		"version 2":            {version: 2, height: 21, epochEnd: 40},
		"version 3":            {version: 3, height: 20, epochEnd: 21, note: "the earliest"},
		"the epoch is late":    {version: 3, height: 45, epochEnd: 48, now: late, note: "wait for alice"},
		"it is late meanwhile": {version: 3, height: 20, epochEnd: 48, now: late, note: "wait for alice"},
		"a later epoch is late": {
			version: 3, height: 20, epochEnd: 21, now: message.Delegations{Head: 41, EpochDelay: 1},
		},
	} {
		node := message.Status{ProtocolVersion: tt.version, Params: genesis.Params{Staking: genesis.DefaultStaking()}}
		s := scheduleOf(types.Undelegate, tt.height, node, tt.now)

		text := strings.Join(receipt{schedule: s}.describe(types.Undelegate), "\n")
		if s.EpochEnd != tt.epochEnd || s.PayoutHeight != tt.epochEnd+202 || !strings.Contains(text, tt.note) {
			t.Errorf("%s: %+v\n%s", name, s, text)
		}
	}
}
