package page_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// documentVectors returns the test vectors of protocol.md: values by vector and label.
func documentVectors(t *testing.T) map[string]map[string]string {
	t.Helper()
	isVector := func(b manualtest.Block) bool { return b.Vector() != "" }

	all := map[string]map[string]string{}
	for _, block := range manualtest.Read(t, "../../docs/protocol.md").Select("vector", isVector) {
		values, label := map[string]string{}, ""
		for _, line := range strings.Split(strings.TrimSpace(block.Code), "\n") {
			name, value, _ := strings.Cut(line, "  ")
			if line[0] != ' ' {
				label = name
			}
			values[label] += strings.TrimSpace(value)
		}
		all[block.Vector()] = values
	}
	return all
}

func read(t *testing.T, path string) json.RawMessage {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// exactTimes keeps the digits of times that JavaScript's numbers lose.
func exactTimes(text []byte) json.RawMessage {
	return regexp.MustCompile(`"t":\s*([\d.]+)`).ReplaceAll(text, []byte(`"time": "$1"`))
}

// The module client.js computes the vectors of protocol.md and of the packages.
func TestVectors(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveFiles(t) + "/vendor.js") // any page of the origin
	vectors, err := json.Marshal(map[string]any{
		"document": documentVectors(t),
		"types":    exactTimes(read(t, "../../node/types/testdata/vectors.json")),
		"lottery":  read(t, "../../node/lottery/testdata/draw_vectors.json"),
	})
	if err != nil {
		t.Fatal(err)
	}
	script, err := os.ReadFile("testdata/vectors.js")
	if err != nil {
		t.Fatal(err)
	}
	var result struct {
		Checked int
		Wrong   []string
	}
	p.must(fmt.Sprintf("Object.defineProperty(Crypto.prototype, 'subtle', { value: undefined }); // as over plain http\nconst vectors = %s; const c = await import('/client.js');\n%s", vectors, script), &result)
	for _, w := range result.Wrong {
		t.Error(w)
	}
	if result.Checked < 60 {
		t.Errorf("%d values were compared: there are at least 60", result.Checked)
	}
}
