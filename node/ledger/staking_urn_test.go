package ledger_test

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

var urnRuns = flag.Int("urn.runs", 0, "chains per case of TestPolyaUrn; 20000 give a standard error of 1%")

// Compounding rewards make a Pólya urn: the mean share stays, and its variance grows with the reward. The
// variances are exact for an urn in which a reward counts two heights later. The draw uses hashes instead of VRF
// proofs, and the results may differ by three standard errors. For a standard error of about 1 %, run:
//
//	POSNET_TEST_FULL=1 go test ./node/ledger -run PolyaUrn -v -urn.runs 20000
func TestPolyaUrn(t *testing.T) {
	suitetest.Long(t)

	for _, c := range []struct {
		reward, blocks uint64
		variance       float64
		runs           int
	}{
		{1, 1000, 0.0016698, 100},
		{10, 100, 0.0141796, 600},
		{100, 100, 0.0678155, 600},
	} {
		t.Run(fmt.Sprint("reward=", c.reward), func(t *testing.T) {
			if c.reward != 10 {
				suitetest.FullOnly(t, "large and long simulations")
			}
			t.Parallel()

			g := testchain.Genesis(map[string]uint64{"alice": 25, "bob": 75})
			g.Params = genesis.Params{BlockReward: c.reward, Staking: genesis.DefaultStaking()}
			g.Params.Staking.EpochBlocks = 1
			g.ProtocolVersion = g.Params.LowestVersion()

			var shares, squares []float64
			for run := range cmp.Or(*urnRuns, c.runs) {
				g.Nonce = types.SumHash(fmt.Append(nil, c.reward, run))
				chain := testchain.New(g)
				for range c.blocks {
					addBlock(t, chain.State)
				}

				share := float64(validator(chain, "alice").Weight) / float64(100+c.reward*c.blocks)
				shares = append(shares, share)
				squares = append(squares, (share-0.25)*(share-0.25))
			}

			expectMean(t, "mean", shares, 0.25)
			expectMean(t, "variance", squares, c.variance)
		})
	}
}

func expectMean(t *testing.T, what string, samples []float64, want float64) {
	n := float64(len(samples))

	var mean, square float64
	for _, x := range samples {
		mean += x / n
		square += x * x / n
	}

	standardError := math.Sqrt((square - mean*mean) / (n - 1))
	distance := (mean - want) / standardError
	t.Logf("%s %.7f, expected %.7f: %+.1f standard errors of %.7f", what, mean, want, distance, standardError)
	if !(math.Abs(distance) <= 3) {
		t.Fail()
	}
}
