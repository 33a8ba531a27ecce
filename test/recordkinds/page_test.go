package recordkinds_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	clientDir = "../../node/web/client"
	pageDir   = "../../node/web/page"
)

// fieldsWithoutRow are the fields that the details of a record omit. The heading or another row shows them, or the
// JSON below.
var fieldsWithoutRow = []string{"type", "id", "time", "prev_hash"}

// readAsset returns a file of the page or the client.
func readAsset(t *testing.T, name string) string {
	text, err := os.ReadFile(filepath.Join(pageDir, name))
	if os.IsNotExist(err) {
		text, err = os.ReadFile(filepath.Join(clientDir, name))
	}
	must(t, err)

	return string(text)
}

// find returns the first group of the first match of a pattern.
func find(t *testing.T, source, pattern string) string {
	t.Helper()

	match := regexp.MustCompile(pattern).FindStringSubmatch(source)
	if match == nil {
		t.Fatalf("the source has changed its form: nothing matches %s", pattern)
	}

	return match[1]
}

// objectKeys returns the keys of a top-level constant of a script.
func objectKeys(t *testing.T, script, constant string) (keys []string) {
	object := find(t, readAsset(t, script), `(?s)\nconst `+constant+` = \{(.*?)\n\};`)
	for _, match := range regexp.MustCompile(`(?m)^  (\w+)[:,]`).FindAllStringSubmatch(object, -1) {
		keys = append(keys, match[1])
	}

	return keys
}

func languages(t *testing.T) (names []string) {
	files, err := filepath.Glob(filepath.Join(pageDir, "??.json"))
	if len(files) == 0 {
		t.Fatalf("the page has no languages: %v", err)
	}

	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ".json"))
	}

	return names
}

// checkPageSources needs neither Node nor a browser.
func checkPageSources(t *testing.T, examples []example) {
	encoders := objectKeys(t, "protocol.js", "bodies") // in the order of the type numbers
	formats := objectKeys(t, "record.js", "formats")

	var textKeys []string
	for _, e := range examples {
		name := e.Type.String()
		textKeys = append(textKeys, "type."+name, "type."+name+".summary")

		if number := int(e.Raw()[0]); number > len(encoders) || !strings.HasPrefix(encoders[number-1], name) {
			t.Errorf("bodies in protocol.js lacks the type %s at position %d", name, number)
		}

		for _, field := range e.fields(t) {
			if slices.Contains(fieldsWithoutRow, field) {
				continue
			}

			textKeys = append(textKeys, "field."+field)
			if !slices.Contains(formats, field) {
				t.Errorf("formats in record.js lacks the field %s of the type %s", field, name)
			}
		}
	}
	slices.Sort(textKeys)
	textKeys = slices.Compact(textKeys)

	for _, language := range languages(t) {
		var texts map[string]string
		must(t, json.Unmarshal([]byte(readAsset(t, language+".json")), &texts))

		for _, key := range textKeys {
			if texts[key] == "" {
				t.Errorf("%s.json lacks %q", language, key)
			}
		}
	}
}

// checkPageInNode runs the code with which the page encodes and summarizes a record.
func checkPageInNode(t *testing.T, examples []example) {
	if _, err := exec.LookPath("node"); err != nil {
		suitetest.SkipMissing(t, "node is not installed: install Node 26.2 or later")
	}

	suitetest.DependOnSources(t, "node/web")

	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(clientDir)))
	must(t, os.CopyFS(dir, os.DirFS(pageDir)))
	must(t, os.CopyFS(dir, os.DirFS("testdata")))

	var records []json.RawMessage
	for _, e := range examples {
		records = append(records, e.served)
	}
	text, err := json.Marshal(records)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "records.json"), text, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`), 0o600))

	for _, language := range languages(t) {
		command := exec.CommandContext(t.Context(), "node", "records.test.js", language)
		command.Dir = dir

		if output, err := command.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", language, err, output)
		}
	}
}
