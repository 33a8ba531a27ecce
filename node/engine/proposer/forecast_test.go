package proposer

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/blockbuilder"
)

func forecastOf(t rapid.TB, text string) *Forecast {
	t.Helper()

	rule, err := blockbuilder.Compile(text)
	if err != nil {
		t.Fatal(err)
	}
	return NewForecast(rule)
}

// never is the expected wait if a forecast has none.
const never time.Duration = -1

func orNever(wait time.Duration, ok bool) time.Duration {
	if !ok {
		return never
	}
	return wait
}

func TestUntilTrue(t *testing.T) {
	const limit = time.Minute
	empty := blockbuilder.Inputs{Idle: time.Second}
	oneRecord := blockbuilder.Inputs{Idle: time.Second, Size: 1, Age: 300 * time.Millisecond}

	for _, c := range []struct {
		rule string
		in   blockbuilder.Inputs
		want time.Duration
	}{
		{"idle >= duration('3s')", empty, 2 * time.Second},
		{"idle > duration('3s')", empty, 2*time.Second + 1},
		{"duration('3s') <= idle", empty, 2 * time.Second},
		{"!(idle <= duration('1s') + duration('2s'))", empty, 2*time.Second + 1},
		{"int(idle) >= 3 * 1000000000", empty, 2 * time.Second},
		{"int(idle) >= 3000000000u", empty, 2 * time.Second},
		{"double(int(idle)) >= 3000000000.5", empty, 2*time.Second + 1},
		{"int(idle) > 3000000000.5", empty, 2*time.Second + 1},
		{"height == 0 ? idle >= duration('9s') : idle >= duration('3s')", empty, 8 * time.Second},
		{"pool.age >= duration('1s')", oneRecord, 700 * time.Millisecond},
		{"idle >= duration('3s') || pool.age >= duration('1s')", oneRecord, 700 * time.Millisecond},
		{"idle >= duration('3s') && pool.age >= duration('1s')", oneRecord, 2 * time.Second},
		{"idle >= duration('61s')", empty, limit},

		{"idle > duration('61s')", empty, never},
		{"idle >= duration('1s')", empty, never},
		{"idle < duration('3s')", empty, never},
		{"pool.age >= duration('1s')", empty, never},
		{"pool.size >= 1 && idle >= duration('3s')", empty, never},
		{"pool.span >= duration('1s')", oneRecord, never},
		{"idle >= pool.span + duration('3s')", empty, never},
		{"idle >= duration('3s') && 1 / pool.size > 0", empty, never},
		{"int(idle) >= 1 / 0", empty, never},
		{"int(idle) >= 1e300 || int(idle) < -1e300 || int(idle) >= 0.0 / 0.0", empty, never},
		{"manual", oneRecord, never},
	} {
		if got := orNever(forecastOf(t, c.rule).untilTrue(c.in, limit)); got != c.want {
			t.Errorf("%q with %+v: got %v, want %v", c.rule, c.in, got, c.want)
		}
	}
}

func TestUntilTrueFor(t *testing.T) {
	const period = 100 * time.Millisecond
	in := blockbuilder.Inputs{Idle: 2030 * time.Millisecond, Size: 1, Age: 10 * time.Millisecond}

	for rule, want := range map[string]time.Duration{
		"idle >= duration('2030ms')":                            period,
		"idle >= duration('2s')":                                70 * time.Millisecond,
		"idle >= duration('1930ms')":                            never,
		"pool.age >= duration('5ms')":                           95 * time.Millisecond,
		"pool.age >= duration('0s')":                            never,
		"pool.size >= 1 || idle >= duration('2s')":              never,
		"pool.size >= 1 && idle >= duration('2s')":              70 * time.Millisecond,
		"idle >= duration('2s') || pool.age >= duration('5ms')": 70 * time.Millisecond,
		"idle >= duration('2s') && pool.age >= duration('5ms')": 95 * time.Millisecond,
		"idle >= duration('2s') && idle < duration('2050ms')":   never,
		"idle - pool.span >= duration('2s')":                    never,
	} {
		if got := orNever(forecastOf(t, rule).untilTrueFor(in, period)); got != want {
			t.Errorf("%q: got %v, want %v", rule, got, want)
		}
	}
}

// The forecast of a false rule equals the result of trying each nanosecond.
func TestUntilTrueFindsTheFirstMoment(t *testing.T) {
	const limit = 12

	comparison := rapid.Custom(func(t *rapid.T) string {
		left := rapid.SampledFrom([]string{"idle", "pool.age", "pool.span"}).Draw(t, "variable")
		right := fmt.Sprintf("duration('%dns')", rapid.IntRange(0, 2*limit).Draw(t, "constant"))
		if rapid.Bool().Draw(t, "swapped") {
			left, right = right, left
		}
		return left + rapid.SampledFrom([]string{"<", "<=", ">", ">=", "==", "!="}).Draw(t, "operator") + right
	})

	rapid.Check(t, func(t *rapid.T) {
		text := comparison.Draw(t, "first")
		for _, other := range rapid.SliceOfN(comparison, 0, 3).Draw(t, "others") {
			text = fmt.Sprintf(rapid.SampledFrom([]string{"(%s) && %s", "%s || %s", "!(%s || %s)"}).Draw(t, "logic"), text, other)
		}
		f := forecastOf(t, text)

		in := blockbuilder.Inputs{Idle: time.Duration(rapid.IntRange(0, limit).Draw(t, "idle"))}
		if rapid.Bool().Draw(t, "has a record") {
			in.Size = 1
			in.Age = time.Duration(rapid.IntRange(0, limit).Draw(t, "age"))
		}

		want := never
		for wait, later := time.Duration(0), in; wait <= limit && want == never; wait++ {
			if holds, _ := f.rule.Eval(later); holds {
				want = wait
			}
			later.Idle++
			later.Age += time.Duration(later.Size)
		}

		if got := orNever(f.untilTrue(in, limit)); want != 0 && got != want {
			t.Errorf("%q with %+v: got %v, want %v", text, in, got, want)
		}
	})
}
