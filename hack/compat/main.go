// Command compat checks that a source tree keeps the interfaces of the releases: Go API, npm package, commands with
// their flags and JSON output, CRD fields, chart values, metrics, operations and routes. Additions pass. It runs in
// its own directory:
//
//	go run -C hack/compat .                            # the same as "make compat"
//	go run -C hack/compat . -source DIR -record NAME   # writes releases/NAME
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
)

const releasesDir = "releases"

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "compat:", err)
		os.Exit(1)
	}
}

func run() error {
	source := flag.String("source", "../..", "root of the source tree")
	record := flag.String("record", "", "write the baseline of a release with this name instead of checking")
	only := flag.String("only", "", "record only the packages and features that match this regular expression")
	flag.Parse()

	filter, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	work, err := os.MkdirTemp("", "posnet-compat-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)

	var releases []*surface
	if *record == "" {
		if releases, err = readBaselines(releasesDir); err != nil {
			return err
		}
	}

	tree, err := readTree(ctx, *source, work, releases)
	if err != nil {
		return err
	}

	if *record != "" {
		return tree.write(filepath.Join(releasesDir, *record), filter)
	}
	return check(os.Stdout, releases, tree)
}

// readTree returns the interfaces of a source tree, with the commands and flags of the releases that it hides. It
// builds the programs into the directory work.
func readTree(ctx context.Context, source, work string, releases []*surface) (*surface, error) {
	m, err := loadModule(ctx, source)
	if err != nil {
		return nil, err
	}
	packages, err := m.publicPackages()
	if err != nil {
		return nil, err
	}

	bin := newPrograms(work)
	if err := bin.build(ctx, source); err != nil {
		return nil, err
	}

	f := features{}
	if err := f.addPrograms(ctx, bin); err != nil {
		return nil, err
	}
	for _, release := range releases {
		f.addHidden(ctx, bin, release.features)
	}

	helps, err := f.helpsWithOutput(ctx, bin)
	if err != nil {
		return nil, err
	}
	all, err := deriveOutputs(m, helps)
	if err != nil {
		return nil, err
	}

	err = errors.Join(
		f.addCRDs(source),
		f.addChartValues(source),
		f.addMetrics(source),
		f.addNPMPackage(os.DirFS(source)),
		all.sampleMarshalers(ctx, source, work),
		f.addNetwork(ctx, bin, work, all),
		f.addOutputs(all),
	)
	return &surface{packages: packages, features: f}, err
}

// check compares a tree with each release, and prints the incompatible changes.
func check(out io.Writer, releases []*surface, tree *surface) error {
	count := 0
	for _, release := range releases {
		breaks := release.breaks(tree)
		count += len(breaks)

		fmt.Fprintf(out, "release %s: %d packages, %d other features, %d incompatible changes\n",
			release.name, len(release.packages), len(release.features), len(breaks))
		for _, message := range breaks {
			fmt.Fprintln(out, " ", message)
		}
	}

	if count > 0 {
		return errors.New("the tree breaks a release: keep the old form next to the new one, and deprecate it")
	}
	return nil
}

// output runs a command and returns its standard output. Its standard error is in the error.
func output(ctx context.Context, name string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, &stderr)
	}
	return string(out), nil
}
