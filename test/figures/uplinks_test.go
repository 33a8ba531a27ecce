package figures

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

const bitsPerSecond = 1e6

// narrowStudy has nodes with 1 Mbit/s, which allow any data.
func narrowStudy(seed uint64, nodes int) study {
	return study{
		entries: []entry{{Name: "ann", Stake: 1, Replicas: nodes, Bandwidth: "1Mbit"}},
		builder: object{"when": "pool.size >= 1"}, interval: time.Second, maxDataBytes: 4096,
		length: 6 * time.Second, seed: seed, latency: time.Millisecond,
	}
}

// highestRate is the formula of docs/bandwidth.md.
func highestRate(nodes, dataBytes int) float64 {
	n, recordBytes := float64(nodes), 1.05*float64(dataBytes)+220

	return bitsPerSecond / 8 / ((n - 1) * (recordBytes/n + 33.5))
}

func TestUplinkIsUsedAsTheFormulaSays(t *testing.T) {
	forSeeds(t, 1, 10, func(t *testing.T, seed uint64, rng *rand.Rand) {
		nodes, dataBytes := between(rng, 3, 5), between(rng, 3000, 4096)
		s := narrowStudy(seed, nodes)
		s.rate = int(highestRate(nodes, dataBytes) * (0.3 + 0.4*rng.Float64()))

		for i, r := range s.results(t, fmt.Sprintf("--vary=load.dataBytes=%d,%d", dataBytes, dataBytes/2)) {
			size := dataBytes / (1 + i)
			want := 100 * float64(s.rate) / highestRate(nodes, size)

			// The formula omits the votes, which add about one percent. The busiest node has one transfer more than others.
			r.check(t, "busiestUplink.usedPercent", r.BusiestUplink.UsedPercent, 0.92*want, 1.08*want+2)

			// The last peer gets a record after all others. Only a few records can be ahead of it.
			broadcast := float64((nodes-1)*size) * 8 / bitsPerSecond
			r.check(t, "busiestUplink.longestWaitSeconds", r.BusiestUplink.LongestWaitSeconds, broadcast, 3*broadcast)
		}
	})
}

func TestEachStepNamesItsBusiestUplink(t *testing.T) {
	s := narrowStudy(1, 3)
	s.entries[0].Bandwidth = "100Mbit"
	s.entries = append(s.entries, entry{Name: "bob", Stake: 1, Replicas: 1, Bandwidth: "1Mbit"})
	s.rate, s.length = 4, 2*time.Second

	r := s.result(t)
	if r.BusiestUplink.Node != "bob" || r.cells["busiestUplink.node"] != "bob" {
		t.Errorf("JSON has %+v, and CSV has %v", r.BusiestUplink, r.cells)
	}

	path := filepath.Join(t.TempDir(), "report.html")
	single := s.text(t, "--report", path)
	page, err := os.ReadFile(path)
	must(t, err)

	wait := time.Duration(r.BusiestUplink.LongestWaitSeconds * float64(time.Second)).Round(time.Millisecond)
	want := regexp.MustCompile(fmt.Sprintf(`measure +bob +%.1f[ %%]+%d`, r.BusiestUplink.UsedPercent, wait.Milliseconds()))
	sweep := s.text(t, "--vary=load.rate=4,8")
	for _, text := range []string{single, sweep, regexp.MustCompile(`<[^>]*>|\n`).ReplaceAllString(string(page), " ")} {
		if !want.MatchString(text) {
			t.Errorf("%s is not in:\n%s", want, text)
		}
	}

	// Nothing limits a simulated network without a bandwidth.
	mixed := s.text(t, "--vary=load.rate=4,8", "--vary=validators.bob.bandwidth=null,1Mbit", "--spec=validators: [{name: ann, bandwidth: null}]")
	if strings.Count(mixed, "at least")+strings.Count(mixed, "longer step") != 1 {
		t.Errorf("want one sustained rate in:\n%s", mixed)
	}
	if !strings.Contains(sweep, "SUSTAINED") {
		t.Errorf("no sustained rate is in:\n%s", sweep)
	}
}

func TestEditsOfABandwidthChangeTheShare(t *testing.T) {
	s := narrowStudy(1, 3)
	s.rate, s.length = 12, 3*time.Second
	s.apply = object{"validators": []object{{"name": "ann", "bandwidth": "2Mbit"}}}
	const edits = "--vary=steps.measure.apply.validators.ann.bandwidth=1Mbit,4Mbit,null"

	results := s.results(t, "--load=dataBytes=4000", edits)
	quarter := results[0].BusiestUplink.UsedPercent / 4
	results[1].check(t, "busiestUplink.usedPercent", results[1].BusiestUplink.UsedPercent, 0.85*quarter, 1.15*quarter)

	if u := results[2].BusiestUplink; u != nil {
		t.Errorf("without a bandwidth, the step has %+v", u)
	}
}

// Without the return of its sender, a neighbor of the stopped node would send twice its share.
func TestLoadReturnsToANodeWithABandwidth(t *testing.T) {
	s := narrowStudy(1, 4)
	s.rate = 12
	s.before = []object{{"name": "outage", "stop": []string{"ann-1"}, "for": "1s"}, {"name": "recover", "for": "8s"}}

	want := 100 * float64(s.rate) / highestRate(4, 4000)
	r := s.results(t, "--load=dataBytes=4000", "--seeds=1")[0]
	r.check(t, "busiestUplink.usedPercent", r.BusiestUplink.UsedPercent, 0.9*want, 1.2*want)
}

func TestTooMuchDataIsRefused(t *testing.T) {
	s := narrowStudy(1, 1)
	s.rate, s.maxDataBytes, s.length = 1, 100, time.Second
	s.text(t, "--load=dataBytes=100")

	for _, flag := range []string{"--load=dataBytes=101", "--vary=load.dataBytes=0,101", "--vary=load.dataBytes=0,-1"} {
		if out, err := s.simulate(t, flag); err == nil || strings.Contains(out, "measure") {
			t.Errorf("%s: got %v, want a refusal before the first run:\n%s", flag, err, out)
		}
	}
}

func TestDataWithoutALoadIsRefused(t *testing.T) {
	if _, err := narrowStudy(1, 1).simulate(t, "--load=dataBytes=100"); err == nil {
		t.Error("the flag was ignored")
	}
}

func TestShortStepSustainsNoRateAboveTheFormula(t *testing.T) {
	s := narrowStudy(1, 3)
	s.rate, s.length = 1, 4*time.Second

	low, high := int(0.5*highestRate(3, 4000)), int(1.1*highestRate(3, 4000))
	out, _ := s.simulate(t, "--load=dataBytes=4000", fmt.Sprintf("--vary=load.rate=%d,%d", low, high)) // the full line can fail
	if !strings.Contains(out, "SUSTAINED") || strings.Contains(out, fmt.Sprint("at least ", high)) {
		t.Errorf("%d per second are above the formula's rate:\n%s", high, out)
	}
}
