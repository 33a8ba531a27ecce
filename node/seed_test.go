package node

import (
	"testing"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

func TestSeededChainListensOnlyOnLoopback(t *testing.T) {
	const local, public = "127.0.0.1:0", "0.0.0.0:0"

	for listen, isAllowed := range map[config.Listen]bool{
		{P2P: local, API: "[::1]:0", Console: "localhost:0"}: true,
		{P2P: public, API: local}:                            false,
		{P2P: local, API: ":0"}:                              false,
		{P2P: local, API: local, Console: public}:            false,
		{P2P: local, API: local, Metrics: public}:            false,
	} {
		o := soleValidator()
		o.Config.Listen = listen
		if err := checkOptions(o); err != nil {
			t.Errorf("%+v without a seed: %v", listen, err)
		}

		o.Genesis.Nonce = genesis.SeededNonce(0)
		if err := checkOptions(o); (err == nil) != isAllowed {
			t.Errorf("%+v: the error is %v", listen, err)
		}
	}
}
