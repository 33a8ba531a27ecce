package statesync

import (
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// MaxSeeds is the number of seeds in one piece, which then has 128 KiB.
const MaxSeeds = 4096

// EncodeSeeds encodes the seeds of consecutive heights, the newest first. The first is that of the height Index.
func EncodeSeeds(seeds []lottery.Seed) []byte {
	e := types.NewEncoder("", 4+len(seeds)*len(lottery.Seed{}))
	e.Uint32(uint32(len(seeds)))
	for i := range seeds {
		e.Fixed(seeds[i][:])
	}

	return e.Data()
}

// DecodeSeeds decodes the output of EncodeSeeds.
func DecodeSeeds(raw []byte) ([]lottery.Seed, error) {
	d := types.NewDecoder(raw)
	seeds := make([]lottery.Seed, d.Count(len(lottery.Seed{}), MaxSeeds))
	for i := range seeds {
		d.Fixed(seeds[i][:])
	}

	return seeds, d.Finish()
}
