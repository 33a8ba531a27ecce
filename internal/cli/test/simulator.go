package test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/sim"
)

// simulatorDriver runs tests in virtual time, one on each core. All variants of an experiment use the same seeds.
type simulatorDriver struct {
	laptop

	seeds        int
	wantsResults bool // outside an experiment: the numbers of each seed are written
}

func (d simulatorDriver) traits() traits {
	return traits{
		rounds: d.seeds, parallel: runtime.GOMAXPROCS(0), firstSeed: d.seed,
		place: "in the simulator", networkFormat: "network %s in the simulator",
	}
}

// prepare refuses combinations whose default timings differ. The seed's latency, of up to 300 ms, would count as an effect of a factor.
func (simulatorDriver) prepare(_ context.Context, factors []experiment.Factor, tests [][]variant) error {
	for _, variants := range tests {
		byLinks := map[bool]experiment.Levels{}
		for _, v := range variants {
			if !v.settings.hasLatency {
				byLinks[simnet.HasLinkSettings(v.network, v.test)] = v.levels
			}

			if len(byLinks) > 1 {
				return usage.Errorf("--vary: test %s has regions or a bandwidth with %.300s, but neither with %.300s, and only they replace "+
					"the message latency of the seed: give all combinations the same one, such as --latency 2ms",
					v.test.Name, experiment.Describe(factors, byLinks[true]), experiment.Describe(factors, byLinks[false]))
			}
		}
	}

	return nil
}

func (d simulatorDriver) inputs(t *topology.Topology, spec *v1alpha1.PosNetworkSpec, hasEdits bool) []any {
	for i := range t.Nodes {
		node := &t.Nodes[i]
		node.VolumeSize.Reset()

		if !hasEdits { // it has no logs and no listeners, but an edit of these fields restarts a node
			node.Config.LogLevel, node.Config.Pprof, node.Config.AllowedHosts = "", false, nil
		}
	}
	return d.laptop.inputs(t, spec, hasEdits)
}

func (d simulatorDriver) newRun(c testCase, round int, experimentArgs []string) *testreport.Run {
	seed := d.traits().seed(round)
	r := &testreport.Run{Test: d.newTest(c, seed), Driver: testreport.Simulator, Seed: fmt.Sprint(seed)}

	flags := slices.Concat([]string{"--simulate"}, d.seedArgs(r.Seed), c.settings.args())
	if len(experimentArgs) > 0 && d.seeds > 1 {
		flags = append(flags, "--seeds", strconv.Itoa(d.seeds))
	}

	r.Replay = replayCommand(d.files, c, append(flags, experimentArgs...))
	return r
}

// newTest returns the test for a seed, without a status.
func (d simulatorDriver) newTest(c testCase, seed uint64) *v1alpha1.PosTest {
	if d.isRandom {
		return simnet.RandomTest(c.network, seed)
	}
	return c.test.DeepCopy()
}

// run returns no error, because simulations do not affect each other.
func (d simulatorDriver) run(ctx context.Context, c testCase, round int, r *testreport.Run, _ *testreport.Progress) error {
	collectLessGarbage()

	if err := simnet.Run(ctx, simulation(c, r.Test, d.traits().seed(round))); err != nil {
		r.Abort(err.Error())
	}
	return nil
}

func (d simulatorDriver) delegate(c testCase, round int, _ *testreport.Run, _ *testreport.Progress, run buildRun) {
	request := newCaseRequest(c)
	request.Seed = new(d.traits().seed(round))

	run(request)
}

// runAlone runs a test with each seed until one does not pass. The run becomes that of this seed, or else that of the first one.
func (d simulatorDriver) runAlone(
	ctx context.Context, c testCase, r *testreport.Run, p *testreport.Progress, csv *testreport.LiveCSV,
) error {
	s := newSeedSearch(d, c, p)
	if d.seeds > 1 {
		return s.run(ctx, r, csv)
	}

	p.Print("test %s: network %s in the simulator, message schedule %d", c.test.Name, c.network.Name, d.seed)
	err := d.trace(ctx, c, d.seed, r, p)
	r.Results = s.rowsOf(r.Test, 0)

	return err
}

// simulation returns the options that run a test on the network of a case.
func simulation(c testCase, t *v1alpha1.PosTest, seed uint64) simnet.Options {
	return simnet.Options{Network: c.network, Snapshot: c.snapshot(), Test: t, Seed: seed, Timing: new(timingOf(c, seed))}
}

// timingOf returns that of --latency, or else the default for a seed.
func timingOf(c testCase, seed uint64) sim.Timing {
	if c.settings.hasLatency {
		return sim.Timing{Latency: c.settings.latency, IsExact: true}
	}
	return simnet.Options{Network: c.network, Test: c.test, Seed: seed}.EffectiveTiming()
}

func describeTiming(t sim.Timing) string {
	if t.IsExact {
		return fmt.Sprintf("each message takes %v (--latency)", t.Latency)
	}

	text := fmt.Sprintf("messages take up to %v", t.Latency.Round(time.Millisecond))
	if t.IsSlow() {
		text = "a slow network: " + text
	}
	if t.LateNotice > 0 {
		text += fmt.Sprintf(", and nodes notice a lost connection up to %v late", t.LateNotice)
	}
	return text
}
