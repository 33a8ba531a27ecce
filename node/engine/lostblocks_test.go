package engine

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

func TestStartAfterLossOfNewestBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		stakes []uint64
		signed uint64
		starts bool
	}{
		"no block is lost":     {[]uint64{70, 30}, 1, true},
		"peers have the block": {[]uint64{60, 40}, 2, true},
		"no peer may have it":  {[]uint64{70, 30}, 2, false},
	} {
		runSynctest(t, func(t *testing.T) {
			w := prepareTestCluster(t, c.stakes, nil)
			n := w.nodes[0]

			s, err := signer.New(n.keys.Sign, w.genesis.Network(), n.data.SignState, c.signed)
			if err == nil {
				_, err = s.Sign(&types.Vote{Kind: types.Prevote, Height: c.signed}, nil, nil)
			}
			if err != nil {
				t.Fatal(err)
			}

			err = n.newEngine()
			if (err == nil) != c.starts || (err != nil && !strings.Contains(err.Error(), "has lost its newest blocks")) {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}
