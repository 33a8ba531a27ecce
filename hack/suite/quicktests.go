package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A mutant can loop, allocate or wait forever. It counts as caught when its tests exceed one of these limits.
// Processor time is the tight one, because it does not grow on a busy host.
const (
	slowdownLimit  = 3 // times the unchanged tests, plus the spare time
	spareProcessor = 2 * time.Second
	spareRealTime  = time.Minute
	memoryLimitKiB = 4 << 20
)

// compilerMessage distinguishes an invalid mutant from other failures of a build, such as a full disk.
var compilerMessage = regexp.MustCompile(`\.go:\d+:\d+: `)

type outcome int

const (
	doesNotCompile outcome = iota
	caught
	missed
)

// quickTests are the tests of one package in the first tier, with the long ones.
type quickTests struct {
	dir, work                     string
	processorLimit, realTimeLimit time.Duration // 0: none
}

func (q quickTests) program() string { return filepath.Join(q.work, "tests") }

// calibrate runs the tests without a mutant, and sets the limits.
func (q *quickTests) calibrate(ctx context.Context) error {
	if err := q.compile(ctx); err != nil {
		return err
	}

	start := time.Now()
	processorTime, err := q.run(ctx)
	if err != nil {
		return fmt.Errorf("the tests fail without a mutant: %w", err)
	}

	q.processorLimit = slowdownLimit*processorTime + spareProcessor
	q.realTimeLimit = slowdownLimit*time.Since(start) + spareRealTime
	return nil
}

func (q quickTests) try(ctx context.Context, m mutant) (description string, result outcome, err error) {
	source, err := os.ReadFile(m.Path)
	if err != nil {
		return "", 0, err
	}

	changed, description, err := m.apply(source)
	if err != nil {
		return "", 0, err
	}

	overlay, err := writeOverlay(q.work, map[string][]byte{m.Path: changed})
	if err != nil {
		return "", 0, err
	}

	if err := q.compile(ctx, "-overlay="+overlay); err != nil {
		if compilerMessage.MatchString(err.Error()) {
			return description, doesNotCompile, nil
		}
		return "", 0, fmt.Errorf("build %s: %w", description, err)
	}

	// The tables next to a rule catch most of its mutants in milliseconds. The other tests of a package can take seconds.
	if names := testsNextTo(m.Path); len(names) > 0 {
		if _, err := q.run(ctx, "-test.run=^("+strings.Join(names, "|")+")$"); err != nil {
			return description, caught, nil
		}
	}

	if _, err := q.run(ctx); err != nil {
		return description, caught, nil
	}
	return description, missed, nil
}

var testDeclaration = regexp.MustCompile(`(?m)^func (Test\w*)\(`)

// testsNextTo returns the names of the tests in rule_test.go for the path rule.go.
func testsNextTo(path string) (names []string) {
	source, err := os.ReadFile(strings.TrimSuffix(path, ".go") + "_test.go")
	if err != nil {
		return nil // not every file has tests of its own
	}

	for _, match := range testDeclaration.FindAllSubmatch(source, -1) {
		names = append(names, string(match[1]))
	}
	return names
}

func (q quickTests) compile(ctx context.Context, flags ...string) error {
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-ldflags=-s", "-o", q.program()}, flags, []string{"./" + q.dir})
	if out, err := (job{dir: "."}).goCommand(ctx, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

func (q quickTests) run(ctx context.Context, flags ...string) (processorTime time.Duration, err error) {
	if _, err := os.Stat(q.program()); errors.Is(err, os.ErrNotExist) {
		return 0, nil // the package has no tests
	}

	seconds := "unlimited"
	if q.processorLimit > 0 {
		seconds = strconv.Itoa(int(q.processorLimit.Seconds()))
	}
	limited := fmt.Sprintf(`ulimit -t %s; ulimit -d %d; exec "$@"`, seconds, memoryLimitKiB)

	// rapid would shrink each failure, and store it in the source tree.
	env := append(seedVariables(defaultSeed), fullVariable+"=", "RAPID_SHRINKTIME=0s", "RAPID_NOFAILFILE=true")

	cmd := job{dir: q.dir, env: env}.command(ctx, "sh", "-c", limited, "sh",
		q.program(), "-test.failfast", "-test.run=.", "-test.timeout="+q.realTimeLimit.String())
	cmd.Args = append(cmd.Args, flags...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("%w: %s", err, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
