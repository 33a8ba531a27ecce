package main

import (
	"errors"
	"fmt"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The files of a baseline.
const (
	packagesFile = "packages.gz"
	featuresFile = "features.tsv"

	// exceptionsFile is optional and written by hand. readExceptions describes it.
	exceptionsFile = "exceptions.txt"
)

// surface contains the interfaces of a source tree or of a release.
type surface struct {
	name       string                    // of a release
	packages   map[string]*types.Package // by import path
	features   features
	exceptions []string
}

// write stores the packages and features whose names match a filter as a baseline.
func (s *surface) write(dir string, filter *regexp.Regexp) error {
	packages := maps.Clone(s.packages)
	maps.DeleteFunc(packages, func(path string, _ *types.Package) bool { return !filter.MatchString(path) })
	selected := maps.Clone(s.features)
	maps.DeleteFunc(selected, func(name string, _ attributes) bool { return !filter.MatchString(name) })

	archive, err := encodePackages(packages)
	if err != nil {
		return err
	}

	return errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, packagesFile), archive, 0o644),
		os.WriteFile(filepath.Join(dir, featuresFile), []byte(selected.String()), 0o644),
	)
}

// readBaselines returns all releases in a directory.
func readBaselines(dir string) ([]*surface, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "[^.]*"))
	if err != nil {
		return nil, err
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s contains no baseline: run make compat", dir)
	}

	var releases []*surface
	for _, path := range paths {
		release, err := readBaseline(path)
		if err != nil {
			return nil, fmt.Errorf("read the baseline %s: %w", path, err)
		}
		releases = append(releases, release)
	}
	return releases, nil
}

func readBaseline(dir string) (*surface, error) {
	archive, err := os.ReadFile(filepath.Join(dir, packagesFile))
	if err != nil {
		return nil, err
	}
	packages, err := decodePackages(archive)
	if err != nil {
		return nil, err
	}

	lines, err := readLines(filepath.Join(dir, featuresFile))
	if err != nil {
		return nil, err
	}

	exceptions, err := readExceptions(filepath.Join(dir, exceptionsFile))
	if err != nil {
		return nil, err
	}
	return &surface{filepath.Base(dir), packages, parseFeatures(lines), exceptions}, nil
}

func readLines(path string) ([]string, error) {
	text, err := os.ReadFile(path)
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' }), err
}

// omitFeatures removes the features with a prefix from what the releases require.
func omitFeatures(releases []*surface, prefix string) {
	for _, release := range releases {
		maps.DeleteFunc(release.features, func(name string, _ attributes) bool { return strings.HasPrefix(name, prefix) })
	}
}

// breaks returns the incompatible changes from a release to a tree.
func (s *surface) breaks(tree *surface) []string {
	all := s.features.breaks(tree.features)
	for _, change := range packageChanges(s.packages, tree.packages) {
		if !change.Compatible {
			all = append(all, change.Message)
		}
	}

	slices.Sort(all)
	all = slices.Compact(all)

	return slices.DeleteFunc(all, func(message string) bool { return slices.Contains(s.exceptions, message) })
}
