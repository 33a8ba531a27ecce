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
	withNPM := flag.Bool("npm", true, "include the npm package, which needs Node and the tools of hack/page")
	withPython := flag.Bool("python", true, "include the Python package, which needs python3 in version 3.9 or later")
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

	tree, err := readTree(ctx, *source, work)
	if err != nil {
		return err
	}

	if *withNPM {
		if err := tree.features.addNPMPackage(ctx, *source); err != nil {
			return err
		}
	}
	if *withPython {
		if err := tree.features.addPythonPackage(ctx, *source); err != nil {
			return err
		}
	}

	if *record != "" {
		return tree.write(filepath.Join(releasesDir, *record), filter)
	}

	releases, err := readBaselines(releasesDir)
	if err != nil {
		return err
	}

	for prefix, isRead := range map[string]bool{"npm ": *withNPM, "python ": *withPython} {
		if !isRead {
			omitFeatures(releases, prefix)
		}
	}

	return check(os.Stdout, releases, tree)
}

// readTree returns the interfaces of a source tree. It builds the programs into the directory work.
func readTree(ctx context.Context, source, work string) (*surface, error) {
	packages, err := loadPromisedPackages(ctx, source)
	if err != nil {
		return nil, err
	}

	f := features{}
	if err := f.addPrograms(ctx, source, work); err != nil {
		return nil, err
	}

	err = errors.Join(
		f.addCRDs(source),
		f.addChartValues(source),
		f.addMetrics(source),
		f.addMetadataKeys(source),
		f.addNetwork(ctx, work),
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
		return fmt.Errorf("the tree breaks a release: undo the change, or list it with its reason in hack/compat/%s/COMMIT/%s",
			releasesDir, exceptionsFile)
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
