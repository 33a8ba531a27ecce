package cli

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// vary simulates the tests of a manifest in the current directory.
func vary(t *testing.T, manifest string, args ...string) (report seedsReport, err error) {
	t.Helper()
	must(t, os.WriteFile("tests.yaml", []byte(manifest), 0o600))

	text, err := posnet(t.Context(), append([]string{"test", "-f", "tests.yaml", "--simulate", "-o", "json"}, args...)...)
	must(t, yaml.Unmarshal([]byte(text), &report))
	return report, err
}

func TestCombinationIsTheTestWithItsFlags(t *testing.T) {
	suitetest.Long(t)

	isolate(t)

	report, err := vary(t, paceManifest, "--seed=3", "--seeds=2", "--spec=builder: {when: manual}",
		"--vary=latency=0,40ms", "--vary=load.rate=9", "--vary=validators.bob.stake=5", "--vary=validators.bob.replicas=2",
		"--vary=builder.when=[pool.size >= 2, 'pool.size in [1, 2] || pool.size >= 3']")
	must(t, err)

	var want []experiment.Row
	for _, latency := range []string{"0", "40ms"} {
		for _, rule := range []string{"pool.size >= 2", "pool.size in [1, 2] || pool.size >= 3"} {
			alone, err := vary(t, strings.Replace(paceManifest, "rate: 5", "rate: 9", 1), "--seed=3", "--seeds=2", "--latency="+latency,
				fmt.Sprintf("--spec={builder: {when: %q}, validators: [{name: bob, stake: 5, replicas: 2}]}", rule))
			must(t, err)

			for _, row := range alone.Status.Results {
				row.Settings = map[string]string{
					"latency": latency, "load.rate": "9", "validators.bob.stake": "5", "validators.bob.replicas": "2", "builder.when": rule,
				}
				row.Stake = map[string]int64{"alice": 1, "bob": 5, "bob-1": 5}
				row.Run = int(*row.Seed) - 2
				row.RunVerdict = v1alpha1.VerdictPassed
				want = append(want, row)
			}
		}
	}

	if got := report.Status.Results; len(got) != 16 || !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%+v\nwant\n%+v", got, want)
	}
}

func TestSharesAreThoseOfEachCombination(t *testing.T) {
	isolate(t)
	must(t, os.WriteFile("tests.yaml", []byte(paceManifest), 0o600))

	text, err := posnet(t.Context(), "test", "-f", "tests.yaml", "--simulate", "--latency=0", "--vary=validators.bob.replicas=1,3")
	must(t, err)

	var stakes []string
	for _, row := range regexp.MustCompile(`([\d.]+) -> ([\d.]+).*?([\d.]+) -> ([\d.]+)`).FindAllStringSubmatch(text, -1) {
		stakes = append(stakes, row[1], row[3])

		var ofAlice, ofBob float64
		if _, err := fmt.Sscan(row[2]+" "+row[4], &ofAlice, &ofBob); err != nil || math.Abs(ofAlice+ofBob-100) > 0.2 {
			t.Errorf("the wins in %q do not add up to 100 percent", row[0])
		}
	}
	if want := []string{"50.0", "50.0", "25.0", "75.0"}; !slices.Equal(stakes, want) {
		t.Errorf("got the shares %v of the stake, want %v, in:\n%s", stakes, want, text)
	}
}

var strictManifest = paceManifest[:strings.Index(paceManifest, "---\n")] + "---\n" + strictTest

func TestFailedCombinationIsAResult(t *testing.T) {
	suitetest.Long(t)

	isolate(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))

	var reports []seedsReport
	for _, cores := range []int{1, 5} {
		runtime.GOMAXPROCS(cores)
		report, err := vary(t, strictManifest, "--seeds=3", "--vary=latency=1ms,300ms,2ms", "--vary=validators.bob.stake=2")
		if usage.ExitCode(err) != usage.ExitFailed || report.Status.Verdict != v1alpha1.VerdictFailed {
			t.Fatalf("got the verdict %s, and the error %v", report.Status.Verdict, err)
		}
		reports = append(reports, report)
	}
	if !reflect.DeepEqual(reports[0], reports[1]) {
		t.Errorf("the report depends on the number of cores:\n%+v\n%+v", reports[0], reports[1])
	}

	var verdicts []string
	for _, row := range reports[0].Status.Results {
		if row.Step != "run" {
			continue
		}

		verdicts = append(verdicts, string(row.RunVerdict))
		if (row.Replay != "") != (row.RunVerdict == v1alpha1.VerdictFailed) {
			t.Errorf("a run with the verdict %s has the replay command %q", row.RunVerdict, row.Replay)
		}
	}
	if got := strings.Join(verdicts, " "); got != "Passed Passed Passed Failed Failed Failed Passed Passed Passed" {
		t.Errorf("got the verdicts %s", got)
	}
}

func TestStakesAreThoseOfEachStep(t *testing.T) {
	isolate(t)

	steps := `[{name: before, for: 1s}, {name: edit, apply: {validators: [{name: bob, stake: 9}]}, until: "stake.bob == 9"}]`
	report, err := vary(t, strings.Replace(paceManifest, "[{name: run, for: 2s}]", steps, 1), "--vary=validators.bob.stake=4")
	must(t, err)

	var got []int64
	for _, row := range report.Status.Results {
		got = append(got, row.Stake["bob"])
	}
	if want := []int64{4, 9, 9}; !slices.Equal(got, want) {
		t.Errorf("bob has the stakes %v, want %v", got, want)
	}
}

func TestLatencyWithoutCommitsIsALowerBound(t *testing.T) {
	isolate(t)

	report, _ := vary(t, paceManifest, "--latency=1ms", "--vary=builder.when=true,pool.size >= 50")
	for _, row := range report.Status.Results {
		if hasNoCommits := row.Settings["builder.when"] != "true"; row.Step == "run" {
			if (row.Load.Committed == 0) != hasNoCommits || row.Load.P50IsLowerBound != hasNoCommits {
				t.Errorf("with %v, got %+v", row.Settings, row.Load)
			}
		}
	}
}

func TestInvalidExperimentRunsNothing(t *testing.T) {
	isolate(t)
	must(t, os.WriteFile("tests.yaml", []byte(paceManifest), 0o600))

	many := "0"
	for n := range 40 {
		many += fmt.Sprint(",", n+1)
	}

	// Each error must quote what is wrong.
	for flags, quoted := range map[string]string{
		"--vary=latency":                                       "NAME=VALUE",
		"--vary=latency=":                                      "empty",
		"--vary=latency=[]":                                    "empty",
		"--vary=latency=0,1ms,0":                               `"0"`,
		"--vary=latency=0,50":                                  "latency=50",
		"--vary=latency=0,11s":                                 "latency=11s",
		"--vary=latency=0 --latency=1ms":                       "--latency",
		"--vary=latency=0 --simulate=false":                    "--simulate",
		"--vary=load.rate=5,0":                                 "load.rate=0",
		"--vary=steps.a.for=1s,2s --step=a.for=3s":             "--step",
		"--vary=load.rate=5 --rate=5":                          "--rate",
		"--vary=bilder.when=true":                              "bilder",
		"--vary=builder.when.x=true":                           `"x"`,
		"--vary=builder.when=true,pool.sise>1":                 "sise",
		"--vary=builder.when=[true,!ready]":                    "!ready",
		"--vary=builder.when=[true":                            "[true",
		"--vary=builder.when=true --vary=builder=[{}]":         "builder.when",
		"--vary=validators.alcie.stake=1,2":                    "alcie",
		"--vary=validators=[[{name:alcie}]]":                   "validators.alice",
		"--vary=validators.alice=1":                            "validators.alice",
		"--vary=validators.alice.stake=1,-1":                   "-1",
		"--vary=validators.alice.stake=1,010":                  "010",
		"--vary=validators.alice.replicas=1,100":               "replicas=100",
		"--vary=validators.alice.image=a,b":                    "image",
		"--vary=faucet.enabled=true,false":                     "faucet.enabled=false",
		"--vary=latency=0 --random":                            "--random",
		"--vary=latency=0 --dir=logs":                          "--dir",
		"--vary=latency=0,1ms --seeds=5001":                    "10000",
		"--vary=latency=0 --csv=tests.yaml":                    "tests.yaml",
		"--vary=load.rate=" + many + " --vary=latency=" + many: "1000",
		"--csv=results.csv":                                    "--vary",
		"--runs=2":                                             "--seeds",
		"--seeds=2 --simulate=false":                           "--runs",
		"--runs=0 --simulate=false":                            "--runs",
		"--runs=10001 --simulate=false":                        "10000",
		"--baseline":                                           "--vary",
		"--baseline --vary=load.rate=5 --vary=latency=0,1ms":   "two values",
		"--vary=steps.rnu.for=1s,2s":                           `["run"]`,
		"--vary=steps.run=1s,2s":                               `["run"]`,
		"--vary=steps.run.dealy.by=1s,2s":                      "delay, ",
		"--vary=steps.run.name=a,b":                            "name",
		"--vary=steps.run.delay.by=1s,11s":                     "by=11s",
		"--vary=steps.run.stop=[[bob],[bbo]]":                  "bbo",
		"--vary=steps.run.after=true,blokcs>1":                 "blokcs",
		"--step=run.for":                                       "NAME.FIELD=VALUE",
		"--step=run.for=soon":                                  "soon",
		"--step=run.for=1s --random":                           "--random",
		"--vary=validators.alice.stake=10,1,000":               "commas",
		"--vary=load.rate=1,000,000":                           "commas",
		"--vary=latency=1,050ms":                               "commas",
		"--vary=load.rate=5,1.5":                               "1.5",
		"--vary=load.rate=10,1e1":                              "equal runs",
		"--rate=0":                                             "--rate",
	} {
		out, err := posnet(t.Context(), strings.Fields("test -f tests.yaml --simulate "+flags)...)
		if usage.ExitCode(err) != usage.ExitUsage || !strings.Contains(err.Error(), quoted) || out != "" {
			t.Errorf("%s: got the error %v, and the output %q", flags, err, out)
		}
	}
}

// interrupter cancels a context when a text is written.
type interrupter struct {
	text   string
	cancel func()
}

func (w interrupter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(w.text)) {
		w.cancel()
	}
	return len(line), nil
}

func TestInterruptionKeepsFinishedRows(t *testing.T) {
	isolate(t)
	must(t, os.WriteFile("tests.yaml", []byte(paceManifest+"---\n"+strictTest), 0o600))

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	root := newRoot("(devel)")
	root.SetArgs(strings.Fields("test -f tests.yaml --simulate --vary latency=0,1ms --csv rows.csv --report rows.html"))
	root.SetOut(interrupter{"test strict:", cancel})
	root.SetErr(io.Discard)
	if err := execute(ctx, root); err == nil {
		t.Error("an interrupted experiment has passed")
	}

	text, err := os.ReadFile("rows.csv")
	must(t, err)
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	must(t, err)

	var got []string
	for _, row := range rows[1:] {
		got = append(got, strings.Join(row[:5], " "))
	}
	want := []string{"pace 0 1 run Passed", "pace 0 1 final check Passed", "pace 1ms 1 run Passed", "pace 1ms 1 final check Passed"}
	if !slices.Equal(got, want) {
		t.Errorf("got the rows %q, want %q", got, want)
	}
}

func TestRefusedCommandKeepsOnlyTheCSV(t *testing.T) {
	isolate(t)
	must(t, os.WriteFile("tests.yaml", []byte(paceManifest), 0o600))

	for _, flags := range []string{"--vary=latnecy=0,1ms", "--seeds=0", "--seeds=2 -f missing.yaml"} {
		must(t, os.WriteFile("rows.csv", []byte("earlier"), 0o600))
		must(t, os.WriteFile("junit.xml", []byte("earlier"), 0o600))

		_, err := posnet(t.Context(), strings.Fields("test -f tests.yaml --simulate --csv rows.csv --junit junit.xml "+flags)...)
		rows, _ := os.ReadFile("rows.csv")
		junit, _ := os.ReadFile("junit.xml")
		if err == nil || string(rows) != "earlier" || string(junit) == "earlier" {
			t.Errorf("%s: got %v, the CSV %q, and the JUnit report %q", flags, err, rows, junit)
		}
	}
}
