package main

import (
	"fmt"
	"slices"
	"strings"
)

// platform is an operating system and an architecture, as Go names them.
type platform struct{ os, arch string }

func (p platform) String() string { return p.os + "/" + p.arch }

// platforms are those of .goreleaser.yaml.
var platforms = []platform{
	{"linux", "amd64"}, {"linux", "arm64"},
	{"darwin", "amd64"}, {"darwin", "arm64"},
	{"windows", "amd64"}, {"windows", "arm64"},
}

// parsePlatform reads a name such as windows/amd64.
func parsePlatform(name string) (platform, error) {
	goos, goarch, _ := strings.Cut(name, "/")
	p := platform{goos, goarch}
	if !slices.Contains(platforms, p) {
		return platform{}, fmt.Errorf("unknown platform %q: set PLATFORMS to one or more of %v", name, platforms)
	}

	return p, nil
}

// parsePlatforms reads names that are separated by spaces.
func parsePlatforms(names string) ([]platform, error) {
	var parsed []platform
	for name := range strings.FieldsSeq(names) {
		p, err := parsePlatform(name)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, p)
	}

	return parsed, nil
}
