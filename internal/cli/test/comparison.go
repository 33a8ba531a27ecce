package test

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// comparison is the collector of an experiment with one test. A failure is a result like any other: it stops nothing, and
// starts no search for its cause.
type comparison struct {
	design    design
	variants  []variant
	traits    traits
	progress  *testreport.Progress
	passwords redact.Filter

	runs     []*experiment.Run // by variant and round; nil until the run has finished
	finished int

	// The reports have the status of one run: the first one with the worst verdict.
	worst     *v1alpha1.PosTest
	worstTurn turn
}

// compare runs all variants of a test. It completes the run that stands for them, and prints it.
func compare(
	ctx context.Context, d driver, e design, variants []variant, r *testreport.Run, p *testreport.Progress, csv *testreport.LiveCSV,
) error {
	c := &comparison{design: e, variants: variants, traits: d.traits(), progress: p, passwords: redact.FromContext(ctx)}
	c.runs = make([]*experiment.Run, len(variants)*c.traits.rounds)

	p.Print("test %s: %s, %s with %s", variants[0].test.Name, fmt.Sprintf(c.traits.networkFormat, variants[0].network.Name),
		printable.Count(len(variants), "combination"), printable.Count(c.traits.rounds, c.traits.roundNoun()))

	err := sweep(ctx, d, variants, c, csv)
	if err == nil && c.finished < len(c.runs) {
		err = errInterrupted
	}

	all := c.results()
	r.Experiment = all.Experiment
	r.Results = all.Results
	if err != nil {
		r.Abort(r.Outcome())
	} else {
		r.Test = c.worst
		r.Note = fmt.Sprintf("%s; the status is that of %s", r.Outcome(), c.describe(c.worstTurn))
	}

	p.FinishExperiment(r)
	return err
}

// begin names only a run with real nodes, because a simulation shows no steps.
func (c *comparison) begin(t turn) *testreport.Progress {
	switch {
	case !c.traits.hasRealNodes:
		return c.progress
	case c.traits.parallel > 1: // the lines of the runs alternate
		c.progress.Print("%d of %d: %s", t.position+1, len(c.runs), c.describe(t))
		return c.progress.WithPrefix(fmt.Sprintf("%d | ", t.position+1))
	}

	c.progress.Print("")
	c.progress.Print("%d of %d: %s", t.position+1, len(c.runs), c.describe(t))
	return c.progress
}

func (c *comparison) keep(t turn, r *testreport.Run) (wantsMore bool) {
	kept := experiment.Run{Number: 1 + t.round, Verdict: r.Test.Status.Verdict}
	if !c.traits.hasRealNodes {
		kept.Seed = new(c.traits.seed(t.round))
	}
	kept.Rows = experiment.RowsOf(r.Test, kept.Seed)
	if kept.Verdict != v1alpha1.VerdictPassed {
		kept.Message, kept.Replay, kept.Logs = c.passwords.String(r.Message()), r.Replay, c.passwords.String(r.Logs)
	}

	if c.worst == nil || isWorse(kept.Verdict, c.indexOf(t), c.worst.Status.Verdict, c.indexOf(c.worstTurn)) {
		c.worst = r.Test
		c.worstTurn = t
	}
	c.runs[c.indexOf(t)] = &kept
	c.finished++
	c.progress.Update("  %d of %d runs", c.finished, len(c.runs))

	return true
}

func (c *comparison) indexOf(t turn) int { return t.variant*c.traits.rounds + t.round }

func (c *comparison) results() *testreport.Run {
	rounds := c.traits.rounds
	e := &experiment.Experiment{
		Factors: c.design.factors, Repeats: rounds, HasRealNodes: c.traits.hasRealNodes, HasBaseline: c.design.hasBaseline,
	}

	for i, v := range c.variants {
		combination := experiment.Combination{Levels: v.levels, Validators: v.network.Spec.Validators}
		for _, run := range c.runs[i*rounds : (i+1)*rounds] {
			if run != nil {
				combination.Runs = append(combination.Runs, *run)
			}
		}
		e.Combinations = append(e.Combinations, combination)
	}

	return &testreport.Run{Experiment: e, Results: e.Rows(c.variants[0].test.Name)}
}

// describe returns a text such as "load.rate=5, run 2".
func (c *comparison) describe(t turn) string {
	text := experiment.Describe(c.design.factors, c.variants[t.variant].levels)

	switch {
	case !c.traits.hasRealNodes:
		text += fmt.Sprintf(", seed %d", c.traits.seed(t.round))
	case c.traits.rounds > 1 || len(c.design.factors) == 0:
		text += fmt.Sprintf(", run %d", t.round+1)
	}
	return strings.TrimPrefix(text, ", ")
}
