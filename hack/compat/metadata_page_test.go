package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// keysPages list the keys for users, and the internal ones.
var keysPages = []string{"docs/reference/labels.md", "controllers/resources/README.md"}

var (
	// keyRow matches the first cell of a row in the page's tables.
	keyRow = regexp.MustCompile("(?m)^\\| `([\\w.-]*posnet\\.dev/[^`]+)` \\|")
	// keyInText also matches an API version.
	keyInText = regexp.MustCompile(`[\w.-]*posnet\.dev/[\w.-]*\w`)

	textExtensions = []string{".yaml", ".yml", ".tpl", ".txt", ".json", ".js", ".mjs", ".py", ".sh"}
)

// The pages also have the keys of the last release, because "make compat" keeps them in the sources.
func TestPageListsAllMetadataKeys(t *testing.T) {
	const root = "../.."

	rows := map[string]int{}
	for _, page := range keysPages {
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			t.Fatal(err)
		}

		for _, row := range keyRow.FindAllStringSubmatch(string(text), -1) {
			rows[row[1]]++
		}
	}

	sources := keysOfProduct(t, root)
	for key, source := range sources {
		if rows[key] != 1 {
			t.Errorf("%s uses %s, so %s need one row for it, but have %d", source, key, keysPages, rows[key])
		}
	}
	for key := range rows {
		if sources[key] == "" {
			t.Errorf("one of %s lists %s, which no source uses", keysPages, key)
		}
	}
}

// keysOfProduct returns a source for each key: Go code, or another file such as a manifest, a template or a script.
func keysOfProduct(t *testing.T, root string) map[string]string {
	t.Helper()

	declared := features{}
	if err := declared.addMetadataKeys(root); err != nil {
		t.Fatal(err)
	}

	sources := map[string]string{}
	for feature := range declared {
		sources[strings.TrimPrefix(feature, keyFeature)] = "the Go code"
	}

	for _, dir := range []string{"charts", "client", "config", "examples", "node/web"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.Name() == "node_modules", entry.Name() == "__pycache__":
				return filepath.SkipDir
			case !slices.Contains(textExtensions, filepath.Ext(path)):
				return nil
			}

			text, err := os.ReadFile(path)
			for _, key := range keyInText.FindAllString(string(text), -1) {
				if !apiVersion.MatchString(key) {
					sources[key] = path
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	return sources
}
