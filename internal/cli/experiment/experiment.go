// Package experiment holds the numbers of a test that has run with several settings and seeds. It turns them into rows
// for programs, and into tables and charts for people.
package experiment

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Factor is a setting that an experiment varies. Its values are as the user wrote them.
type Factor struct {
	Name   string
	Values []string
	Hashes []string // of each value, if those are the paths of programs
}

// Levels has a value for each factor.
type Levels []string

// Combine returns all combinations of the factors' values. The last factor changes fastest.
func Combine(factors []Factor) []Levels {
	all := []Levels{nil}
	for _, factor := range factors {
		var longer []Levels
		for _, levels := range all {
			for _, value := range factor.Values {
				longer = append(longer, append(slices.Clone(levels), value))
			}
		}
		all = longer
	}

	return all
}

// Describe returns a text such as "latency=50ms, load.rate=5".
func Describe(factors []Factor, levels Levels) string {
	var settings []string
	for i, value := range levels {
		settings = append(settings, factors[i].Name+"="+value)
	}

	return strings.Join(settings, ", ")
}

// Experiment is the result of one test with each combination of the factors.
type Experiment struct {
	Factors      []Factor
	Combinations []Combination // in the order of Combine
	Repeats      int           // how many runs each combination has, unless the experiment was interrupted

	HasRealNodes bool // the simulator has no processors, so only a bandwidth gives it a highest rate
	HasBaseline  bool // the values of the first factor are compared with its first one
}

// Combination has the runs with one value of each factor.
type Combination struct {
	Levels     Levels
	Validators []v1alpha1.Validator // of its network's spec
	Runs       []Run                // those that have finished, by number
}

// Run is what remains of a finished run.
type Run struct {
	Number  int     // from 1; those of all combinations with one number share their seed, or their round
	Seed    *uint64 // processes have none
	Verdict v1alpha1.Verdict
	Rows    []Row // of the steps that have begun

	Message, Replay string // of a run that has not passed
	Logs            string // likewise: a path, unless it was simulated
}

// Count returns how many runs have finished, and how many of those have passed.
func (e *Experiment) Count() (finished, passed int) {
	for _, c := range e.Combinations {
		for _, run := range c.Runs {
			finished++
			if run.Verdict == v1alpha1.VerdictPassed {
				passed++
			}
		}
	}

	return finished, passed
}

// Rows returns a row for each combination, seed and step. A run that has ended before its first step gets a row
// without a step, so that no failure is missing.
func (e *Experiment) Rows(test string) (rows []Row) {
	for _, c := range e.Combinations {
		settings := e.settings(c.Levels)
		for _, run := range c.Runs {
			steps := run.Rows
			if len(steps) == 0 {
				steps = []Row{{Test: test, Seed: run.Seed, Verdict: run.Verdict}}
			}

			for _, row := range steps {
				row.Settings = settings
				row.ProgramHash = e.programHash(c.Levels)
				row.Run = run.Number
				row.RunVerdict = run.Verdict
				row.Replay = run.Replay
				row.Logs = run.Logs
				rows = append(rows, row)
			}
		}
	}

	return rows
}

// programHash returns that of a combination's program, if the experiment varies programs.
func (e *Experiment) programHash(levels Levels) string {
	for i, factor := range e.Factors {
		if len(factor.Hashes) > 0 {
			return factor.Hashes[slices.Index(factor.Values, levels[i])]
		}
	}
	return ""
}

// programNotes tell which build each path had. The file at a path changes with each rebuild.
func (e *Experiment) programNotes() (notes []string) {
	for _, factor := range e.Factors {
		for i, hash := range factor.Hashes {
			notes = append(notes, "The SHA-256 of "+factor.Values[i]+" begins with "+hash+".")
		}
	}
	return notes
}

// settings returns the values of a combination by the names of their factors.
func (e *Experiment) settings(levels Levels) map[string]string {
	settings := map[string]string{}
	for i, value := range levels {
		settings[e.Factors[i].Name] = value
	}

	return settings
}
