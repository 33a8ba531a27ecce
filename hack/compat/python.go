package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
)

// addPythonPackage adds the public names of the Python package, its entry points and its pytest plugin.
func (f features) addPythonPackage(ctx context.Context, source string) error {
	// The script needs only the standard library, so it ignores the user's settings and packages.
	text, err := output(ctx, "python3", "-I", "-S", "python_api.py", filepath.Join(source, "client", "python"))
	if err != nil {
		return fmt.Errorf("describe the Python package (-python=false omits it): %w", err)
	}
	return json.Unmarshal([]byte(text), &f)
}
