package jsonfile

import (
	"encoding/json"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

type file struct {
	Name  string   `json:"name"`
	Count uint64   `json:"count"`
	Size  int      `json:"size"`
	On    bool     `json:"on"`
	List  []string `json:"list"`
	Part  struct {
		Deep uint32 `json:"deep"`
	} `json:"part"`
	Parts []struct {
		Stake uint64 `json:"stake"`
	} `json:"parts"`
	Address netip.Addr `json:"address"`
}

func TestDecode(t *testing.T) {
	var f file
	if err := Decode([]byte(" \n{\"name\": \"a\", \"part\": {\"deep\": 3}, \"parts\": [{\"stake\": 1}, {\"stake\": 2}]}\r\n\t"), &f); err != nil {
		t.Fatal(err)
	}
	if f.Name != "a" || f.Part.Deep != 3 || len(f.Parts) != 2 || f.Parts[1].Stake != 2 {
		t.Errorf("decoded as %+v", f)
	}
}

func TestDecodeEncodings(t *testing.T) {
	const text = `{"size": 7}`
	utf16 := "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"

	for _, encoded := range []string{"\ufeff" + text, utf16} {
		var f file
		if err := Decode([]byte(encoded), &f); err != nil || f.Size != 7 {
			t.Errorf("%q: got %+v, %v", encoded, f, err)
		}
	}
}

func TestDecodeInvalid(t *testing.T) {
	const notObject = "the file must contain one JSON object"
	for _, c := range []struct{ text, want string }{
		{"", notObject},
		{" \n\t", notObject},
		{"name: alice", notObject},
		{"[{}]", notObject},
		{"null", notObject},
		{"{\n\"name\": alice}", "line 2: invalid JSON: invalid character 'a' looking for beginning of value"},
		{"{\"name\": \"a\",\n\"count\": 1,\n}", "line 3: invalid JSON: invalid character '}' looking for beginning of object key string"},
		{`{"name": "a"`, "line 1: invalid JSON: unexpected end of JSON input"},
		{"{}\n{}", "line 2: invalid JSON: invalid character '{' after top-level value"},
		{`{} x`, "line 1: invalid JSON: invalid character 'x' after top-level value"},
		{`{"nam": "a"}`, `unknown field "nam"`},
		{`{"Name": "a"}`, `unknown field "Name"`},
		{`{"part": {"depp": 1}}`, `unknown field "part.depp"`},
		{"{\n\n\"count\": -5}", "line 3: count is a JSON number -5: it must be a non-negative integer"},
		{`{"count": 1.5}`, "line 1: count is a JSON number 1.5: it must be a non-negative integer"},
		{`{"count": 1e3}`, "line 1: count is a JSON number 1e3: it must be a non-negative integer"},
		{`{"count": 18446744073709551616}`, "line 1: count is a JSON number 18446744073709551616: it must be a non-negative integer"},
		{`{"count": "5"}`, "line 1: count is a JSON string: it must be a non-negative integer"},
		{`{"size": 1.5}`, "line 1: size is a JSON number 1.5: it must be an integer"},
		{`{"name": 5}`, "line 1: name is a JSON number: it must be a string"},
		{`{"address": 5}`, "line 1: address is a JSON number: it must be a string"},
		{`{"on": "yes"}`, "line 1: on is a JSON string: it must be true or false"},
		{`{"list": {}}`, "line 1: list is a JSON object: it must be an array"},
		{`{"part": []}`, "line 1: part is a JSON array: it must be an object"},
		{`{"parts": [{"stake": 1}, {"stake": true}]}`, "line 1: parts.stake is a JSON bool: it must be a non-negative integer"},
		{"{\"name\": \"a\",\n\"name\": \"b\"}", `duplicate field "name"`},
		{"{\"parts\": [{\"stake\": 1},\n{\"stake\": 2, \"stake\": 3}]}", `duplicate field "parts[1].stake"`},
	} {
		if err := Decode([]byte(c.text), new(file)); err == nil || err.Error() != c.want {
			t.Errorf("%s\n got %v\nwant %s", c.text, err, c.want)
		}
	}
}

func TestRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file.json")
	if _, err := Read(path, 10); !os.IsNotExist(err) || !strings.Contains(err.Error(), path) {
		t.Errorf("a missing file: %v", err)
	}
	if _, err := Read(filepath.Dir(path), 10); err == nil {
		t.Error("a directory was read")
	}
	for size, good := range map[int]bool{0: true, 10: true, 11: false, 1000: false} {
		if err := os.WriteFile(path, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		data, err := Read(path, 10)
		if good != (err == nil) || good && len(data) != size || !good && err.Error() != path+" is larger than 10 bytes: check the path" {
			t.Errorf("%d bytes: %d, %v", size, len(data), err)
		}
	}
}

// FuzzDecode checks that Decode never panics and accepts only valid JSON.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"name": "a", "count": 5, "list": ["x"], "part": {"deep": 1}, "parts": [{"stake": 1}]}`))
	f.Add([]byte(`{"name": "a", "name": "b"}`))
	f.Add([]byte(`{"parts": [{"stake": 1}], "parts": [{`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var v file
		var err error
		fuzzcheck.CheckMemory(t, len(data), func() { err = Decode(data, &v) })
		fuzzcheck.CheckError(t, err)
		if err == nil && !json.Valid(printable.ToUTF8(data)) {
			t.Errorf("%q is accepted", data)
		}
	})
}
