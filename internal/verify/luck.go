package verify

import (
	"sort"

	"gonum.org/v1/gonum/mathext"

	"github.com/posnet/posnet/node/rpc/message"
)

// luckRange contains the numbers of draws between which a fair lottery stays, with at least some probability.
// Unlike the confidence interval of the API, it follows from the stake and not from the result. The page draws the same.
type luckRange struct{ low, high uint64 }

// rangeOfLuck returns quantiles of the binomial distribution. If the share has changed, the range is slightly too wide.
func rangeOfLuck(p message.ParticipantStats, confidence float64) luckRange {
	heights := float64(p.Heights)
	atMost := func(draws int) float64 {
		return mathext.RegIncBeta(heights-float64(draws), float64(draws)+1, max(0, 1-p.Expected/heights))
	}

	tail := (1 - confidence) / 2
	low := sort.Search(int(p.Heights), func(draws int) bool { return atMost(draws) > tail })
	high := sort.Search(int(p.Heights), func(draws int) bool { return atMost(draws) >= 1-tail })

	return luckRange{low: uint64(low), high: uint64(high)}
}

func (r luckRange) contains(draws uint64) bool { return r.low <= draws && draws <= r.high }
