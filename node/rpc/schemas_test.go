package rpc

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// schemaDocument has the schemas of a served document, read by another library than the one that wrote them.
type schemaDocument struct {
	schemas  map[string]*jsonschema.Schema
	resolved *jsonschema.Resolved // of an object with one property per schema
}

func forEachSchemaDocument(t *testing.T, test func(t *testing.T, d schemaDocument, websocket bool)) {
	for _, name := range []string{"openapi.json", "asyncapi.json"} {
		t.Run(name, func(t *testing.T) { test(t, readSchemaDocument(t, name), name == "asyncapi.json") })
	}
}

func readSchemaDocument(t *testing.T, name string) schemaDocument {
	served := httptest.NewRecorder()
	server := &Server{ctx: t.Context()}
	server.ServeHTTP(served, httptest.NewRequest("GET", "/an/ingress/"+name, nil))
	text := bytes.ReplaceAll(served.Body.Bytes(), []byte("#/components/schemas/"), []byte("#/properties/"))

	var file struct {
		Components struct{ Schemas map[string]*jsonschema.Schema }
	}
	if err := json.Unmarshal(text, &file); err != nil || served.Code != 200 {
		t.Fatalf("status %d, %v", served.Code, err)
	}

	// Clients must accept new fields, but this test must notice one that the document lacks.
	root := &jsonschema.Schema{Properties: file.Components.Schemas}
	for _, s := range append(slices.Collect(maps.Values(root.Properties)), root) {
		if s.Properties != nil {
			s.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}}
		}
	}

	resolved, err := root.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}

	return schemaDocument{schemas: root.Properties, resolved: resolved}
}

func (d schemaDocument) validate(name, text string) error {
	var value any
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		return err
	}

	return d.resolved.Validate(map[string]any{name: value})
}

func (d schemaDocument) wantValid(t *testing.T, name, text string) {
	t.Helper()
	if err := d.validate(name, text); err != nil {
		t.Errorf("%.200s is no %s: %.600s", text, name, err)
	}
}

func schemaName(o *operation, suffix string) string {
	return strings.ToUpper(string(o.Name[:1])) + string(o.Name[1:]) + suffix
}

func TestEachOperationHasAHandler(t *testing.T) {
	for name, o := range operationsByName {
		if o.run == nil && name != "merge" && name != "genesis" {
			t.Errorf("%s has no function in handlers", name)
		}
	}
}

// transcriptFrame matches a frame of the golden transcripts, or of the exchanges with a real node in api.md.
var transcriptFrame = regexp.MustCompile(`(?m)^([<>←→]) (\{\n(?: .*\n)*\}|.*)$`)

func transcriptFrames(t *testing.T) (frames [][]string) {
	files, _ := filepath.Glob("testdata/*.txt")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		frames = append(frames, transcriptFrame.FindAllStringSubmatch(string(text), -1)...)
	}

	for _, block := range manualtest.Read(t, "../../docs/api.md").Blocks("exchange", "") { // its other examples are shortened
		frames = append(frames, transcriptFrame.FindAllStringSubmatch(block.Code, -1)...)
	}

	return frames
}

func TestTranscriptsMatchSchemas(t *testing.T) {
	forEachSchemaDocument(t, func(t *testing.T, d schemaDocument, websocket bool) {
		var sent string
		seen := map[string]bool{}
		check := func(name, text string) {
			seen[name] = true
			if websocket || d.schemas[name] != nil {
				d.wantValid(t, name, text)
			}
		}

		for _, match := range transcriptFrames(t) {
			text := match[2]
			var frame struct{ Status int }
			json.Unmarshal([]byte(text), &frame)

			switch {
			case match[1] == ">" || match[1] == "→":
				sent = text
			case frame.Status == 0:
				check("Event", text)
			case frame.Status >= 400:
				check("ErrorResponse", text)
			default:
				r, err := parseRequest([]byte(sent))
				if err != nil {
					t.Fatalf("%s: %v", sent, err)
				}
				check(schemaName(r.operation, "Request"), sent)
				check(schemaName(r.operation, "Response"), text)
			}
		}

		for name := range d.schemas {
			if (strings.HasSuffix(name, "Response") || name == "Event") && !seen[name] {
				t.Errorf("no transcript has a %s", name)
			}
		}
	})
}

func TestRecordVectorsMatchSchemas(t *testing.T) {
	d := readSchemaDocument(t, "openapi.json")

	for _, name := range []string{"vectors.json", "vectors-v2.json"} {
		var file struct {
			Records []struct{ Record json.RawMessage }
		}
		text, _ := os.ReadFile("../types/testdata/" + name)
		if err := json.Unmarshal(text, &file); err != nil || len(file.Records) == 0 {
			t.Fatalf("%s has no records: %v", name, err)
		}

		for _, r := range file.Records {
			d.wantValid(t, "Item", string(r.Record))
		}
	}
}

func TestSchemasRejectInvalidMessages(t *testing.T) {
	const account = `"bc70b89d-4521-454c-bebc-6c2456074bf2"`
	const transfer = `{"sender":` + account + `,"receiver":` + account + `,"amount":1,"data":"6869"}`

	d := readSchemaDocument(t, "asyncapi.json")
	for _, c := range []struct{ name, valid, old, new string }{
		{"BalanceRequest", `{"op":"balance","args":{"account":` + account + `}}`, account, `"dev0"`},
		{"WinnersRequest", `{"op":"winners","args":{"limit":1000}}`, "1000", "1001"},
		{"BlocksResponse", `{"status":200,"error":"OK","response":{"blocks":[],"next":0}}`, `,"next":0`, ""},
		{"Item", transfer, "6869", "hi"},
		{"Item", transfer, "data", "memo"},
		{"Event", `{"topic":"pool"}`, "pool", "news"},
	} {
		d.wantValid(t, c.name, c.valid)
		if invalid := strings.Replace(c.valid, c.old, c.new, 1); d.validate(c.name, invalid) == nil {
			t.Errorf("%s is accepted as a %s", invalid, c.name)
		}
	}
}

func TestEachOperationHasARouteWithItsOwnResult(t *testing.T) {
	var document struct {
		Paths map[string]struct{ Post json.RawMessage }
	}
	text, _ := schemas.ReadFile("schemas/openapi.json")
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}

	for _, o := range operationsByName {
		var want []string
		if !o.NeedsConnection {
			want = []string{schemaName(o, "Response")}
		}

		post := document.Paths["/"+string(o.Name)].Post
		if got := regexp.MustCompile(`\w+Response\b`).FindAllString(string(post), -1); !slices.Equal(got, want) {
			t.Errorf("POST /%s has the results %v, want %v", o.Name, got, want)
		}
	}
}
