package audit

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/lottery"
)

// TestPValuesOfFairLotteries computes one p-value of each test for many lotteries. Small p-values must
// not be more frequent than they say.
func TestPValuesOfFairLotteries(t *testing.T) {
	suitetest.Long(t)

	for name, stakes := range map[string]func() func(int) []lottery.Participant{
		"constant": func() func(int) []lottery.Participant { return constantStakes(100, 50, 30, 20) },
		"one":      func() func(int) []lottery.Participant { return constantStakes(2, 1) },
		"changing": func() func(int) []lottery.Participant { return changingStakes },
	} {
		t.Run(name, func(t *testing.T) {
			const chains, heights = 400, 200
			var fit, uniformity, serial []float64
			for chain := range chains {
				r := newAuditOf(t, 1000+chain, heights, stakes()).Report()
				fit = append(fit, r.Fit.PValue)
				uniformity = append(uniformity, r.Uniformity.PValue)
				serial = append(serial, r.Serial.PValue)
			}
			if name == "constant" {
				checkUniform(t, "goodness of fit", fit)
			}
			for name, values := range map[string][]float64{"goodness of fit": fit, "uniformity": uniformity} {
				if small := countBelow(values, 0.05); small > chains*8/100 {
					t.Errorf("%s: %d of %d p-values are below 0.05", name, small, chains)
				}
			}
			checkUniform(t, "serial correlation", serial)
		})
	}
}

func countBelow(values []float64, limit float64) (n int) {
	for _, v := range values {
		if v < limit {
			n++
		}
	}
	return n
}

// TestGuestsDoNotBiasAudit has guests that leave after winning. This biases the count of each
// guest, but not that of all guests together.
func TestGuestsDoNotBiasAudit(t *testing.T) {
	const chains, heights = 300, 200
	var fit []float64
	for chain := range chains {
		a, b, next := New(), newTestBeacon(5000+chain), 100
		list := newParticipants(100, 60, 40)
		for range heights {
			if len(list) < 6 && next%2 == 0 {
				list = append(list, lottery.Participant{ID: numberedID(next), Weight: uint64(10 * (1 + next%5)), Guest: true})
			}
			next++
			d := b.draw(t, list)
			add(t, a, d)
			winner := d.Winner(0)
			list = slices.DeleteFunc(slices.Clone(list), func(p lottery.Participant) bool { return p.Guest && p.ID == winner })
		}
		r := a.Report()
		if len(r.Participants) != 3 {
			t.Fatalf("%d participants without guests, want 3", len(r.Participants))
		}
		fit = append(fit, r.Fit.PValue)
	}
	checkUniform(t, "goodness of fit", fit)
}

// TestFalsePositiveRate checks the result after every height, as the status of a network does.
func TestFalsePositiveRate(t *testing.T) {
	suitetest.Long(t)

	const chains, heights, level = 400, 500, 0.05
	crossed, unfair := 0, 0
	for chain := range chains {
		a, b := New(), newTestBeacon(9000+chain)
		highest := 0.0
		for h := range heights {
			add(t, a, b.draw(t, changingStakes(h)))
			highest = max(highest, a.martingale.capital(a.rows))
		}
		if highest > 1/level {
			crossed++
		}
		if highest > 1/Significance {
			unfair++
		}
	}
	t.Logf("%d of %d chains ever crossed %v, %d were ever reported unfair", crossed, chains, level, unfair)
	if crossed > chains*level || unfair > 2 {
		t.Errorf("%d of %d chains ever crossed %v, %d were ever reported unfair", crossed, chains, level, unfair)
	}
}

// riggedDraw is a draw with another result of round 0.
type riggedDraw struct {
	*lottery.Draw
	winner   int
	position float64
}

func (d riggedDraw) WinnerIndex(round uint32) int {
	if round == 0 {
		return d.winner
	}
	return d.Draw.WinnerIndex(round)
}

func (d riggedDraw) Position(uint32) float64 { return d.position }

// forceWinner returns d with participant i as the winner, at a random position in its share.
func forceWinner(d *lottery.Draw, i int) Draw {
	number, total := d.Sample(0)
	number %= d.Participants()[i].Weight
	for _, p := range d.Participants()[:i] {
		number += p.Weight
	}
	return riggedDraw{d, i, (float64(number) + fraction(d)) / float64(total)}
}

// fraction returns the position of the draw within its number, from 0 to below 1.
func fraction(d *lottery.Draw) float64 {
	number, total := d.Sample(0)
	return min(max(d.Position(0)*float64(total)-float64(number), 0), 0.999)
}

func TestUnfairLotteriesAreDetected(t *testing.T) {
	stakes := []uint64{40, 30, 20, 10}
	for _, c := range []struct {
		name     string
		heights  int
		rig      func(d *lottery.Draw, seed lottery.Seed, h int) Draw
		detected func(r Report) bool
	}{
		{"double weight of one participant", 1500, func(d *lottery.Draw, seed lottery.Seed, _ int) Draw {
			return forceWinner(d, newDraw(t, seed, d.Height(), newParticipants(40, 30, 20, 20)).WinnerIndex(0))
		}, func(r Report) bool { return r.Fit.PValue < Significance }},

		{"equal weights", 500, func(d *lottery.Draw, seed lottery.Seed, _ int) Draw {
			return forceWinner(d, newDraw(t, seed, d.Height(), newParticipants(1, 1, 1, 1)).WinnerIndex(0))
		}, func(r Report) bool { return r.Fit.PValue < Significance }},

		{"choice between two seeds", 500, func(d *lottery.Draw, seed lottery.Seed, _ int) Draw {
			other := lottery.NextSeed(seed, d.Height(), lottery.Output{})
			if newDraw(t, other, d.Height(), d.Participants()).WinnerIndex(0) == 1 {
				return forceWinner(d, 1)
			}
			return d
		}, func(r Report) bool { return r.Fit.PValue < Significance }},

		{"periodic, in the right proportion", 500, func(d *lottery.Draw, _ lottery.Seed, h int) Draw {
			return forceWinner(d, []int{0, 1, 0, 2, 1, 0, 2, 1, 0, 3}[h%10])
		}, func(r Report) bool { return r.Serial.PValue < Significance && r.Fit.PValue > 0.9 }},

		{"small numbers twice as often", 1000, func(d *lottery.Draw, seed lottery.Seed, _ int) Draw {
			if n, total := d.Sample(0); n >= 70 && seed[0]%2 == 0 {
				return riggedDraw{d, 0, (float64(n%10) + fraction(d)) / float64(total)}
			}
			return d
		}, func(r Report) bool { return r.Uniformity.PValue < Significance }},
	} {
		t.Run(c.name, func(t *testing.T) {
			list := newParticipants(stakes...)
			a, b := New(), newTestBeacon(77)
			for h := range c.heights {
				seed := b.seed
				add(t, a, c.rig(b.draw(t, list), seed, h))
			}
			r := a.Report()
			if r.Fair || !c.detected(r) {
				t.Errorf("not detected: fair %v (%v), fit %+v, uniformity %+v, serial %+v", r.Fair, r.LifetimePValue, r.Fit, r.Uniformity, r.Serial)
			}
		})
	}
}

// TestUnfairLotteryOfHundredValidators triples the weight of one of a hundred validators.
func TestUnfairLotteryOfHundredValidators(t *testing.T) {
	weights := make([]uint64, 100)
	for i := range weights {
		weights[i] = 10
	}
	list := newParticipants(weights...)
	weights[63] = 30
	a, b := New(), newTestBeacon(78)
	for h := range 3000 {
		rigged := newDraw(t, b.seed, uint64(h), newParticipants(weights...))
		add(t, a, forceWinner(b.draw(t, list), rigged.WinnerIndex(0)))
	}
	r := a.Report()
	if r.Fair || r.Fit.PValue > Significance {
		t.Errorf("not detected: fair %v (%v), fit %+v", r.Fair, r.LifetimePValue, r.Fit)
	}
	if p := statsOf(t, r, list[63].ID); p.Low <= p.Expected {
		t.Errorf("the interval of the favored validator includes its expected draws: %+v", p)
	}
}

func TestIntervalsCoverExpectedDraws(t *testing.T) {
	inside, all := 0, 0
	for chain := range 60 {
		for _, p := range newAuditOf(t, 3000+chain, 300, changingStakes).Report().Participants {
			all++
			if p.Low <= p.Expected && p.Expected <= p.High {
				inside++
			}
		}
	}
	if float64(inside) < Confidence*float64(all)-5 {
		t.Errorf("%d of %d intervals include the expected number", inside, all)
	}
}

// TestMartingaleHasMeanOne computes the expected capital over all outcomes of a few draws. It must
// be 1, otherwise the bets would not be fair.
func TestMartingaleHasMeanOne(t *testing.T) {
	lists := [][]lottery.Participant{newParticipants(1, 2), newParticipants(1, 2, 1), newParticipants(3, 1), newParticipants(2, 2)}
	var walk func(path []int, chance float64) float64
	walk = func(path []int, chance float64) float64 {
		if len(path) == len(lists) {
			a := New()
			for h, i := range path {
				a.setParticipants(newDraw(t, lottery.Seed{}, uint64(h), lists[h]).Participants())
				a.countDraw(a.rowOf[i])
			}
			return chance * (a.martingale.capital(a.rows)*2 - 1) // without the bets on positions
		}
		sum, total := 0.0, 0.0
		for _, p := range lists[len(path)] {
			total += float64(p.Weight)
		}
		for i, p := range lists[len(path)] {
			sum += walk(append(slices.Clone(path), i), chance*float64(p.Weight)/total)
		}
		return sum
	}
	checkWithin(t, "mean capital in shares", walk(nil, 1), 1, 1e-12)

	// The same for positions, with 16 equally likely bins.
	mean := 0.0
	for path := range 16 * 16 * 16 {
		var e fairnessMartingale
		for _, bin := range []int{path % 16, path / 16 % 16, path / 256} {
			e.addPosition((float64(bin) + 0.5) / 16)
		}
		mean += e.capital(nil) / (16 * 16 * 16)
	}
	checkWithin(t, "mean capital in positions", mean, 1, 1e-12)
}

func Example() {
	validators := []lottery.Participant{{ID: [32]byte{1}, Weight: 100}, {ID: [32]byte{2}, Weight: 50}}
	seed := lottery.GenesisSeed([32]byte{}, nil)
	a := New()
	for height := uint64(1); height <= 300; height++ {
		draw, err := lottery.NewDraw(seed, height, validators)
		if err != nil {
			panic(err)
		}
		if err := a.Add(draw, 0); err != nil {
			panic(err)
		}
		seed = lottery.NextSeed(seed, height, lottery.Output{})
	}
	report := a.Report()
	for _, p := range report.Participants {
		fmt.Printf("expected %.0f, drawn %d\n", p.Expected, p.Observed)
	}
	fmt.Println("fair:", report.Fair)
	// Output:
	// expected 200, drawn 197
	// expected 100, drawn 103
	// fair: true
}
