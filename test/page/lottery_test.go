package page_test

import (
	"fmt"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

// await waits until an expression of JavaScript is true.
func (p *tab) await(claim, expression string) {
	p.t.Helper()
	await.NoError(p.t, claim, func() error { return p.run(`if (!(`+expression+`)) throw new Error("not true")`, nil) })
}

func withEqualStakes(s *v1alpha1.PosNetworkSpec) {
	for i := range s.Validators {
		s.Validators[i].Stake = 20
	}
}

func TestRangeOfLuckFollowsTheStake(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev", withEqualStakes)
	n.MintUntil(9) // four validators cannot have equal parts of that

	api := n.Nodes[0].Addresses().API
	x := newProxy(t, api)
	p.open(x.url)
	p.awaitText(`Too few draws for a verdict: 9 of`)

	const brackets = `[...document.querySelectorAll(".interval")].map((e) => e.getBoundingClientRect())`
	p.assert("equal stakes have equal ranges", `new Set(`+brackets+`.map((r) => [r.left, r.right].join())).size === 1`)

	x.set(api, replacing(`"observed":\d+`, `"observed":9`))
	p.awaitText(`100\.0%`)
	p.assert("a bar of an unfair lottery leaves its bracket, but not the chart", `(() => {
		const [track, bar] = [...document.querySelectorAll(".won rect")].map((e) => e.getBoundingClientRect().right);
		return bar > `+brackets+`[0].right && bar <= track;
	})()`)

	p.click("Table")
	for _, draws := range []distuv.Binomial{{N: 1, P: 0.25}, {N: 50, P: 0.3}, {N: 900, P: 0.001}, {N: 3_000_000, P: 0.0002}} {
		low, high := 0.0, 0.0
		for ; draws.CDF(high) < 0.995; high++ {
			if draws.CDF(high) <= 0.005 {
				low++
			}
		}

		x.set(api, replacing(`"heights":\d+,"expected":[\d.]+`, fmt.Sprintf(`"heights":%.0f,"expected":%g`, draws.N, draws.Mean())))
		p.awaitText(fmt.Sprintf(`\s%.0f – %.0f\s`, low, high))
	}

	x.set(api, replacing(`"heights":\d+,"expected":[\d.]+`, `"heights":77,"expected":77`))
	p.awaitText(`\s77 – 77\s`)
}

func TestOfflineValidatorIsInView(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev", withReplicas(8))
	n.MintUntil(1)
	n.Nodes[len(n.Nodes)-2].Stop()
	p.awaitText(`170 of 180 stake online`)

	for _, s := range projectors {
		p.setViewport(s.width, s.height)
		p.assert(fmt.Sprint("the word offline is not clipped at ", s.width), `[...document.querySelectorAll(".voters .bad")].some((e) => {
			const { x, y, width, height } = e.getBoundingClientRect();
			return e.innerText.includes("offline") && e.contains(document.elementFromPoint(x + width / 2, y + height / 2));
		})`)
	}
}

// What if? repeats the draw of round 0, which need not be that of the winner.
func TestDrawHasOneWinner(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	n.Nodes[1].Stop()

	p.visit("draw/%d", mintUntilRoundFails(t, n, "bob", message.RoundNotConnected, func() {}))
	p.awaitText(`Why did (alice|carol|dave) win.*What if.*the same seed draws.*bob`)
	p.assertNoText(`bob wins`)
}
