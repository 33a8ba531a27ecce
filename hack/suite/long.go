package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// maxReplays is the number of commands that the summary lists for one part. The output of the part has all of them.
const maxReplays = 10

// replayLine matches the command that a suite or a seeded test prints for a failure.
var replayLine = regexp.MustCompile(`(?m)^\s*(?:\S+\.go:\d+: )?replay: (.*\bgo test .*)$`)

// outerVariables come from "make test-long" and must not reach the make of a part, or it would differ from its printed
// command. The benchmarks, for example, keep a GOGC that they find in the environment.
var outerVariables = []string{"MAKEFLAGS", "MAKELEVEL", "PART", "SEEDS", "GOGC"}

// longPart is one make command of "make test-long".
type longPart struct {
	name  string
	args  string   // of make; SEED=… is added unless it is there
	needs []string // programs that a developer's host may lack
}

func (p longPart) command(seed string) []string {
	words := append([]string{"make"}, strings.Fields(p.args)...)
	if strings.Contains(p.args, " SEED=") {
		return words
	}
	return append(words, "SEED="+seed)
}

func (p longPart) missingProgram() (name string, isMissing bool) {
	for _, name := range p.needs {
		if _, err := exec.LookPath(name); err != nil {
			return name, true
		}
	}
	return "", false
}

type verdict string

const (
	passed  verdict = "passed"
	failed  verdict = "FAILED"
	skipped verdict = "skipped"
)

type partResult struct {
	name    string
	verdict verdict
	elapsed time.Duration
	remark  string   // the command of a part that has run, or the reason why it has not
	replays []string // of single tests
}

// selectParts takes names of parts and groups, separated by commas or spaces. Without any, it returns all parts.
// A part that the list names itself must be able to run.
func selectParts(groups []longGroup, list string) ([]longPart, error) {
	var all []longPart
	var known []string
	byGroup := map[string][]longPart{}
	for _, g := range groups {
		all = append(all, g.parts...)
		byGroup[g.name] = g.parts

		known = append(known, g.name)
		for _, p := range g.parts {
			known = append(known, p.name)
		}
	}

	names := strings.Fields(strings.ReplaceAll(list, ",", " "))
	if len(names) == 0 {
		return all, nil
	}

	var selected []longPart
	for _, name := range names {
		if parts, isGroup := byGroup[name]; isGroup {
			selected = append(selected, parts...)
			continue
		}

		i := slices.IndexFunc(all, func(p longPart) bool { return p.name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown part %q: use %s", name, strings.Join(known, ", "))
		}
		if program, isMissing := all[i].missingProgram(); isMissing {
			return nil, fmt.Errorf("the part %s needs %s: install it", name, program)
		}
		selected = append(selected, all[i])
	}
	return selected, nil
}

// runLong runs one part after the other, also after a failure, and ends with a table of them.
func runLong(ctx context.Context, out io.Writer, parts []longPart, seed string) error {
	var results []partResult
	for i, p := range parts {
		fmt.Fprintf(out, "\n=== Part %d of %d: %s\n", i+1, len(parts), p.name)
		results = append(results, runPart(ctx, out, p, seed))
	}

	if err := printParts(out, results); err != nil {
		return err
	}

	has := func(v verdict) bool {
		return slices.ContainsFunc(results, func(r partResult) bool { return r.verdict == v })
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case has(failed):
		return errTestsFailed
	case !has(passed):
		return errors.New("no part ran")
	}
	return nil
}

func runPart(ctx context.Context, out io.Writer, p longPart, seed string) partResult {
	if ctx.Err() != nil {
		return partResult{name: p.name, verdict: skipped, remark: "interrupted"}
	}
	if program, isMissing := p.missingProgram(); isMissing {
		return partResult{name: p.name, verdict: skipped, remark: "needs " + program}
	}

	words := p.command(seed)
	cmd := job{dir: "."}.command(ctx, words[0], words[1:]...)
	cmd.Env = slices.DeleteFunc(cmd.Env, func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(outerVariables, name)
	})

	var output bytes.Buffer
	cmd.Stdout = io.MultiWriter(out, &output)
	cmd.Stderr = cmd.Stdout

	start := time.Now()
	err := cmd.Run()
	if err == nil && strings.Contains(output.String(), skippedPackagePrefix) {
		err = errPackageSkipped
	}

	result := partResult{name: p.name, verdict: passed, elapsed: time.Since(start), remark: strings.Join(words, " ")}
	if err == nil {
		return result
	}

	fmt.Fprintf(out, "%s: %v\n", result.remark, err)
	result.verdict = failed
	for _, match := range replayLine.FindAllStringSubmatch(output.String(), -1) {
		if !slices.Contains(result.replays, match[1]) {
			result.replays = append(result.replays, match[1])
		}
	}
	return result
}

func printParts(out io.Writer, results []partResult) error {
	fmt.Fprintln(out, "\n=== Parts")
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for _, r := range results {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", r.name, r.verdict, r.elapsed.Round(time.Second), r.remark)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	for _, r := range results {
		if r.verdict != failed {
			continue
		}

		fmt.Fprintf(out, "\n=== Replay %s\n%s\n", r.name, r.remark)
		for _, command := range r.replays[:min(len(r.replays), maxReplays)] {
			fmt.Fprintln(out, command)
		}
	}
	return nil
}
