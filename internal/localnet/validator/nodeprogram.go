package validator

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// This file checks the programs that validators run instead of the stock node: the flag --node. Its maps have the path of
// a program for the name of a validator.

// ProgramFlagHelp describes the flag.
const ProgramFlagHelp = "run a validator with another build of cmd/node: `NAME=PATH`; can be repeated"

// ParsePrograms returns the resolved programs of the values of the flag.
func ParsePrograms(values []string) (map[string]string, error) {
	programs := map[string]string{}
	for _, value := range values {
		name, path, _ := strings.Cut(value, "=")
		if name == "" || path == "" {
			return nil, fmt.Errorf("--node %q is invalid: must be NAME=PATH, such as dave=bin/node", value)
		}
		if programs[name] != "" {
			return nil, fmt.Errorf("--node names %s twice: a validator runs one program", name)
		}
		programs[name] = path
	}

	return ResolvePrograms(programs)
}

// ResolvePrograms returns the programs with absolute paths, or an error if one cannot run. It does not search the PATH.
func ResolvePrograms(programs map[string]string) (map[string]string, error) {
	resolved := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		path, err := filepath.Abs(programs[name])
		if err == nil {
			resolved[name], err = findExecutable(path)
		}
		if err != nil {
			return nil, fmt.Errorf("--node %s=%s: %w", name, programs[name], err)
		}
	}

	return resolved, nil
}

// findExecutable returns an absolute path with the extension that Windows may need.
func findExecutable(path string) (string, error) {
	if found, err := exec.LookPath(path); err == nil {
		return found, nil
	}

	const advice = "build the program with go build -o bin/ ./cmd/node"
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("%s does not exist: %s", path, advice)
	case err != nil:
		return "", err
	case info.IsDir():
		return "", fmt.Errorf("%s is a directory: %s", path, advice)
	}

	return "", fmt.Errorf("%s is not executable: change its mode, or %s", path, advice)
}

// NameError means that a program is for a validator that the network does not have.
type NameError struct{ error }

// CheckProgramNames returns a NameError unless each program is for one of the nodes of a network.
func CheckProgramNames(programs map[string]string, network string, nodes []string) error {
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		if !slices.Contains(nodes, name) {
			return NameError{fmt.Errorf("--node: network %s has no validator %q: must be one of %s",
				network, name, strings.Join(nodes, ", "))}
		}
	}

	return nil
}

// DescribePrograms returns a text such as "bob runs /a, dave runs /b". It is empty without programs.
func DescribePrograms(programs map[string]string) string {
	var clauses []string
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		clauses = append(clauses, name+" runs "+programs[name])
	}

	return strings.Join(clauses, ", ")
}
