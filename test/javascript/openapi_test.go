package javascript_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// offlineRedocly keeps the linter from using the network.
var offlineRedocly = []string{"REDOCLY_TELEMETRY=off", "REDOCLY_SUPPRESS_UPDATE_NOTICE=true"}

func TestOpenAPIPassesALinter(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	write(t, dir, "openapi.json", read(t, "../../node/rpc/schemas/openapi.json"))
	mustRun(t, dir, offlineRedocly, tool("redocly"), "lint", "--extends=recommended-strict", "openapi.json")
}

// routeResponse is a response that the generated client has received.
type routeResponse struct {
	Path, Method string
	Status       int
	Body         any
}

// A client that is generated from the document of a node compiles without casts, and works with that node.
func TestGeneratedClient(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(newDirectory(t), "openapi")
	check(t, os.Symlink(filepath.Join(tools, "node_modules"), filepath.Join(dir, "node_modules")))

	design, err := topologytest.Sample("staking")
	check(t, err)
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Spec.Consensus.MinBlockInterval.Duration = 20 * time.Millisecond
	design.Spec.Builder.When = "pool.size >= 1"
	url := "http://" + addresses(inprocess.Start(t, design, 0))

	document := download(t, url+"/openapi.json")
	write(t, dir, "openapi.json", document)
	mustRun(t, dir, offlineRedocly, tool("openapi-typescript"), "openapi.json", "--output", "schema.ts")
	mustRun(t, dir, nil, tool("tsc"), "--strict", "--module", "nodenext", "--skipLibCheck", "client.ts")

	var got struct {
		Summary   string
		Responses []routeResponse
	}
	program := fmt.Sprintf("import('./client.js').then(({ main }) => main(%q))", url)
	check(t, json.Unmarshal([]byte(mustRun(t, dir, nil, "node", "--eval", program)), &got))

	if want := "5 tokens are committed, the balance is 5; an unsigned order gets 403"; got.Summary != want {
		t.Errorf("the client reports %q, want %q", got.Summary, want)
	}
	checkResponses(t, document, got.Responses)
}

func download(t *testing.T, url string) string {
	t.Helper()

	response, err := http.Get(url)
	check(t, err)
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	check(t, err)

	return string(text)
}

// checkResponses checks what the compiler cannot: each route with JSON was used, and responds as its schema states.
func checkResponses(t *testing.T, document string, responses []routeResponse) {
	type body struct {
		Content map[string]struct{ Schema *jsonschema.Schema }
	}
	var api struct {
		Paths      map[string]map[string]struct{ Responses map[string]body }
		Components struct {
			Schemas   map[string]*jsonschema.Schema
			Responses map[string]body
		}
	}
	check(t, json.Unmarshal([]byte(strings.ReplaceAll(document, "#/components/schemas/", "#/$defs/")), &api))

	used := map[string]bool{"/state": true} // binary
	for _, r := range responses {
		used[r.Path] = true

		declared := api.Paths[r.Path][r.Method].Responses[strconv.Itoa(r.Status)]
		if r.Status >= http.StatusBadRequest {
			declared = api.Components.Responses["Failure"]
		}

		schema := declared.Content["application/json"].Schema
		if schema == nil {
			t.Fatalf("%s has no schema for the status %d", r.Path, r.Status)
		}

		schema.Defs = api.Components.Schemas
		resolved, err := schema.Resolve(nil)
		check(t, err)

		if err := resolved.Validate(r.Body); err != nil {
			t.Errorf("%s: %v", r.Path, err)
		}
	}

	for path := range api.Paths {
		if !used[path] {
			t.Errorf("testdata/openapi/client.ts does not use %s", path)
		}
	}
}
