package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// writeOverlay writes an overlay for the go command to dir, and returns its path. The keys of sources are the paths of
// the replaced files.
func writeOverlay(dir string, sources map[string][]byte) (string, error) {
	replaced := map[string]string{}
	for path, source := range sources {
		replacement := filepath.Join(dir, fmt.Sprintf("%d.go", len(replaced)))
		if err := os.WriteFile(replacement, source, 0o644); err != nil {
			return "", err
		}
		replaced[path] = replacement
	}

	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return "", err
	}

	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, overlay, 0o644)
}
