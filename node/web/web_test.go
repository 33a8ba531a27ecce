package web

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// maxCompressedBytes is the size of the whole page, both languages included: a phone loads it
// within a second over a slow connection.
const maxCompressedBytes = 135_000

func TestSize(t *testing.T) {
	total := 0
	for name, f := range files() {
		if name == "" || strings.HasSuffix(name, ".d.ts") { // index.html again, and files that no page loads
			continue
		}

		total += len(f.compressed)
		t.Logf("%6d %s", len(f.compressed), name)
		if f.contentType == "" {
			t.Errorf("%s has a type that contentTypes lacks", name)
		}
	}
	if total > maxCompressedBytes {
		t.Errorf("the page takes %d bytes compressed: at most %d are allowed", total, maxCompressedBytes)
	}
}

func readTexts(t *testing.T, language string) (texts map[string]string) {
	t.Helper()

	if err := json.Unmarshal(files()[language+".json"].plain, &texts); err != nil {
		t.Fatalf("%s: %v", language, err)
	}

	return texts
}

// readScripts returns the sources of all modules but the libraries.
func readScripts(t *testing.T) (code []byte) {
	t.Helper()

	names, err := fs.Glob(assets, "*/*.js")
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range slices.DeleteFunc(names, func(name string) bool { return name == "client/vendor.js" }) {
		source, err := assets.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		code = append(code, source...)
	}

	return code
}

// Each class of the style sheets is one that a script can set.
func TestStylesAreUsed(t *testing.T) {
	words := strings.FieldsFunc(string(readScripts(t)), func(r rune) bool { return strings.ContainsRune("\"` ", r) })
	composed := regexp.MustCompile(`^(c|g|slide-)\d$`)

	for _, name := range []string{"style.css", "explorer.css", "projector.css"} {
		for _, m := range regexp.MustCompile(`\.([a-z][\w-]*)`).FindAllSubmatch(files()[name].plain, -1) {
			if !composed.Match(m[1]) && !slices.Contains(words, string(m[1])) {
				t.Errorf("%s has the unused class %s", name, m[1])
			}
		}
	}
}

// Both languages have the same texts, with the same values in them, and no others than those
// that the page uses.
func TestLanguages(t *testing.T) {
	texts := map[string]map[string]string{}
	for _, language := range []string{"en", "zh"} {
		texts[language] = readTexts(t, language)
	}
	value := regexp.MustCompile(`\{\w+\}`)
	values := func(text string) []string { return slices.Sorted(slices.Values(value.FindAllString(text, -1))) }
	for key, text := range texts["en"] {
		other, ok := texts["zh"][key]
		if !ok {
			t.Errorf("zh.json lacks %q", key)
		} else if !slices.Equal(values(text), values(other)) {
			t.Errorf("%q has other values in zh.json than in en.json", key)
		}
	}
	for key := range texts["zh"] {
		if _, ok := texts["en"][key]; !ok && !strings.HasPrefix(key, "reason.") { // English shows the node's text
			t.Errorf("en.json lacks %q", key)
		}
	}
	code := readScripts(t)
	for _, m := range regexp.MustCompile(`\bt\("([\w.]+)"`).FindAllSubmatch(code, -1) {
		if _, ok := texts["en"][string(m[1])]; !ok {
			t.Errorf("the page uses the text %q, which en.json lacks", m[1])
		}
	}
	family := regexp.MustCompile(`^(op|progress|event|flag|field|type|state|fault|halt|excluded|round|nil)\.`) // their keys are composed
	for _, key := range slices.Sorted(maps.Keys(texts["en"])) {
		if !family.MatchString(key) && !bytes.Contains(code, []byte(`"`+key+`"`)) {
			t.Errorf("the page does not use the text %q", key)
		}
	}
}

func TestReasonsAreTranslated(t *testing.T) {
	texts := readTexts(t, "zh")
	texts["halt.cutOff"] = "the page shows the fault instead"
	texts["halt.noQuorum"] = "the page shows the stakes instead"
	texts["excluded.offline"] = "the page has a general text"

	for file, prefix := range map[string]string{"reasons.go": "reason.", "status.go": "halt.", "quorum.go": "excluded."} {
		source, err := os.ReadFile("../rpc/message/" + file)
		codes := regexp.MustCompile(`(?:Error|Halt|Exclusion)Reason = "(\w+)"`).FindAllStringSubmatch(string(source), -1)
		if len(codes) == 0 {
			t.Fatalf("found no reasons in %s (%v)", file, err)
		}

		for _, code := range codes {
			if texts[prefix+code[1]] == "" {
				t.Errorf("zh.json lacks %q", prefix+code[1])
			}
		}
	}
}

func TestServe(t *testing.T) {
	get := func(name string, header http.Header) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, "/"+name, nil)
		r.Header = header
		w := httptest.NewRecorder()
		Serve(w, r, name)
		return w
	}
	plain := get("", http.Header{})
	if plain.Code != http.StatusOK || plain.Header().Get("Content-Security-Policy") == "" || plain.Header().Get("Content-Type") != "text/html; charset=utf-8" {
		t.Errorf("the page: %d, %v", plain.Code, plain.Header())
	}
	compressed := get("", http.Header{"Accept-Encoding": {"br, gzip"}})
	if compressed.Header().Get("Content-Encoding") != "gzip" || compressed.Header().Get("ETag") == plain.Header().Get("ETag") {
		t.Errorf("compressed: %v", compressed.Header())
	}
	if again := get("", http.Header{"If-None-Match": {plain.Header().Get("ETag")}}); again.Code != http.StatusNotModified {
		t.Errorf("a current copy is sent again: %d", again.Code)
	}
	if Has("vendor") || Has("..") || get("missing.js", http.Header{}).Code != http.StatusNotFound {
		t.Error("a file that does not exist is served")
	}
}

func TestMinified(t *testing.T) {
	const source = "// comment\nexport const view = (name) => html`\n  <p>// ${name}</p>`;\n"

	for name, want := range map[string]string{
		"app.js":      "export const view=e=>html`\n<p>// ${e}</p>`",
		"vendor.js":   source,
		"client.d.ts": source,
	} {
		if got, err := minified(name, []byte(source)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, want %q (%v)", name, got, want, err)
		}
	}

	if _, err := minified("app.js", []byte("const = ;")); err == nil {
		t.Error("a syntax error is accepted")
	}
}
