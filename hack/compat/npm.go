package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
)

// addNPMPackage adds the entry points of the npm package, with the exports of their code and of their types.
func (f features) addNPMPackage(ctx context.Context, source string) error {
	text, err := output(ctx, "node", "../page/compat/main.mjs", source)
	if err != nil {
		return fmt.Errorf("describe the npm package with the tools that make compat installs: %w", err)
	}
	return json.Unmarshal([]byte(text), &f)
}

// omitNPMPackage removes the npm package from what the releases require.
func omitNPMPackage(releases []*surface) {
	for _, release := range releases {
		maps.DeleteFunc(release.features, func(name string, _ attributes) bool { return strings.HasPrefix(name, "npm ") })
	}
}
