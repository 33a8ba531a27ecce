package main

import (
	"context"
	"encoding/json"
	"fmt"
)

// addNPMPackage adds the entry points of the npm package, with the exports of their code and of their types.
func (f features) addNPMPackage(ctx context.Context, source string) error {
	text, err := output(ctx, "node", "../page/compat/main.mjs", source)
	if err != nil {
		return fmt.Errorf("describe the npm package with the tools that make compat installs: %w", err)
	}
	return json.Unmarshal([]byte(text), &f)
}
