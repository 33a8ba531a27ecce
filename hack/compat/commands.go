package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// programs lists the programs in cmd, each with the package and the calls that make its root commands.
var programs = []struct{ name, dir, packageName, roots string }{
	{"posnet", "internal/cli", "cli", `newRoot(""), newPluginRoot("")`},
	{"node", "cmd/node", "main", "command()"},
	{"operator", "cmd/operator", "main", "command()"},
}

// describeDir is the directory of the package describe within the source tree. It exists only in an overlay.
const describeDir = "internal/describe"

// hookSource is a file that makes a program describe itself for the argument --describe.
const hookSource = `package %s

import (
	"os"

	%q
)

func init() {
	if len(os.Args) == 2 && os.Args[1] == "--describe" {
		os.Exit(describe.Print(%s))
	}
}
`

// addPrograms builds the programs into the directory work, and adds their commands, flags and outputs.
func (f features) addPrograms(ctx context.Context, source, work string) error {
	overlay, err := writeOverlay(work)
	if err != nil {
		return err
	}

	for _, p := range programs {
		// Unlike go build, go run links a program only if it has changed.
		path := filepath.Join(work, p.name)
		_, err := output(ctx, "go", "run", "-C", source, "-overlay", overlay, "-exec", "cp", "./cmd/"+p.name, path)
		if err != nil {
			return err
		}

		text, err := output(ctx, path, "--describe")
		if err != nil {
			return err
		}
		if err := json.Unmarshal([]byte(text), &f); err != nil {
			return fmt.Errorf("read the description of %s: %w", p.name, err)
		}
	}
	return nil
}

// writeOverlay returns the path of an overlay for the go command, which adds the package describe and its hooks.
func writeOverlay(work string) (string, error) {
	dir, err := filepath.Abs("describe")
	if err != nil {
		return "", err
	}
	files, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}

	replace := map[string]string{}
	for _, file := range files {
		replace[filepath.Join(describeDir, file.Name())] = filepath.Join(dir, file.Name())
	}

	for _, p := range programs {
		hook := filepath.Join(work, p.name+".go")
		text := fmt.Appendf(nil, hookSource, p.packageName, modulePrefix+describeDir, p.roots)
		if err := os.WriteFile(hook, text, 0o644); err != nil {
			return "", err
		}
		replace[filepath.Join(p.dir, "zz_describe.go")] = hook // the last init of its package
	}

	path := filepath.Join(work, "overlay.json")
	text, err := json.Marshal(map[string]any{"Replace": replace})
	return path, errors.Join(err, os.WriteFile(path, text, 0o644))
}
