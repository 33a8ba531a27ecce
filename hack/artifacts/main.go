// Command artifacts writes the files of a release for which GoReleaser would need Docker or further programs.
// "make release" runs it in the root of the repository:
//
//	artifacts modules                 # before GoReleaser: the SBOM and the licenses of all modules
//	artifacts wheel OS/ARCH PROGRAM   # after each build of posnet: a wheel with that program
//	artifacts image                   # after GoReleaser: the container image as an OCI layout
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"time"
)

// The directories that the Makefile and .goreleaser.yaml use.
const (
	extraDir      = "dist/extra"
	goreleaserDir = "dist/goreleaser"
	imageDir      = "dist/release/image"
)

func main() {
	if err := write(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "artifacts:", err)
		os.Exit(1)
	}
}

// release is what all steps share.
type release struct {
	version string
	time    time.Time // of the commit: the time of all files

	// selected limits the release to the posnet command for these platforms. A complete release has none.
	selected []platform
}

func write(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	date, err := time.Parse(time.RFC3339, os.Getenv("RELEASE_DATE"))
	r := &release{version: os.Getenv("RELEASE_VERSION"), time: date.UTC()}
	if err != nil || r.version == "" {
		return errors.New("RELEASE_VERSION and RELEASE_DATE are required: run make release in a git checkout")
	}

	r.selected, err = parsePlatforms(os.Getenv("RELEASE_PLATFORMS"))
	if err != nil {
		return err
	}

	command := strings.Join(args, " ")
	switch {
	case command == "modules":
		return r.writeModules(ctx, extraDir)
	case command == "image":
		return r.writeImage()
	case len(args) == 3 && args[0] == "wheel":
		return r.writeWheel(ctx, args[1], args[2])
	}
	return fmt.Errorf("the command must be modules, image or wheel OS/ARCH PROGRAM: got %q", command)
}

func (r *release) writeModules(ctx context.Context, dir string) error {
	modules, err := r.readModules(ctx)
	if err != nil {
		return err
	}

	licenses, err := readLicenses(modules)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, licensesName), licenses, 0o644), r.writeSBOM(dir, modules))
}

// run runs a command and returns its output.
func run(ctx context.Context, env []string, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(append(env, cmd.Args...), " "), err)
	}
	return string(out), nil
}
