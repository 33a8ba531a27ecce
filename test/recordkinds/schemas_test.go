package recordkinds_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
)

// The schema Item accepts a record as a node sends it, and as the Go client does.
func checkSchemas(t *testing.T, examples []example) {
	for _, name := range []string{"openapi.json", "asyncapi.json"} {
		schemas := fetchSchemas(t, "http://"+examples[0].node.Addresses().API+"/"+name)

		for _, e := range examples {
			submitted, err := json.Marshal(e.Record)
			must(t, err)

			for _, text := range [][]byte{e.served, submitted} {
				var item any
				must(t, json.Unmarshal(text, &item))

				if schemas.Validate(map[string]any{"Item": item}) != nil {
					t.Errorf("%s rejects %v: edit hack/apischema, and run make manifests\n%s", name, e, text)
				}
			}
		}
	}
}

// fetchSchemas returns the schema of an object that has one property per schema of a document.
func fetchSchemas(t *testing.T, url string) *jsonschema.Resolved {
	response, err := http.Get(url)
	must(t, err)
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	must(t, err)

	var document struct {
		Components struct{ Schemas map[string]*jsonschema.Schema }
	}
	text = bytes.ReplaceAll(text, []byte("#/components/schemas/"), []byte("#/properties/"))
	must(t, json.Unmarshal(text, &document))

	// Clients must accept new fields, but this test must notice one that the document lacks.
	root := &jsonschema.Schema{Properties: document.Components.Schemas}
	rejectOtherProperties(root)
	for _, s := range root.Properties {
		rejectOtherProperties(s)
	}

	resolved, err := root.Resolve(nil)
	must(t, err)

	return resolved
}

func rejectOtherProperties(s *jsonschema.Schema) {
	if s.Properties != nil {
		s.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}}
	}
}

// Item of messages.d.ts extends ChainRecord of protocol.d.ts, which extends one declaration for each type.
func checkDeclarations(t *testing.T, examples []example) {
	protocol := readAsset(t, "protocol.d.ts")
	common := find(t, readAsset(t, "messages.d.ts"), `export type Item = ChainRecord & (\{.*\})`) +
		find(t, protocol, `(?s)export type ChainRecord = RecordBody & (\{.*?\n\})`)

	var bodies []string
	for choice := range strings.SplitSeq(find(t, protocol, `(?s)export type RecordBody =\s+\|(.*?);\n\n`), "\n  |") {
		if name := strings.TrimSpace(choice); !strings.HasPrefix(name, "{") {
			choice = find(t, protocol, `(?s)export interface `+name+` (\{.*?\n\})`)
		}
		bodies = append(bodies, choice)
	}

	for _, e := range examples {
		var body string
		for _, choice := range bodies {
			if regexp.MustCompile(fmt.Sprintf(`\btype\??: "%s"`, e.Type)).MatchString(choice) {
				body = choice
			}
		}
		if body == "" {
			t.Errorf("RecordBody in protocol.d.ts lacks the type %s", e.Type)
			continue
		}

		for _, field := range e.fields(t) {
			if !regexp.MustCompile(`\b` + field + `\??: `).MatchString(body + common) {
				t.Errorf("protocol.d.ts lacks the field %s of the type %s", field, e.Type)
			}
		}
	}
}
