package releasetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
)

// TestReports compares the output of commands with that of the release, at the same block.
func TestReports(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{dataKind, stakingKind, waitingKind}, func(f *fixture) {
		f.checkStoredChain()
		f.checkReports("offline")

		address := f.startAlone("false")
		f.dial(address, f.status.Height)
		f.checkReports("node", "--url", address)
	})
}

// checkReports runs the commands of a group of reports again, with further arguments.
func (f *fixture) checkReports(group string, more ...string) {
	files, err := fs.Glob(os.DirFS(f.dir), "reported/"+group+"/*.args")
	if err != nil || len(files) == 0 {
		f.Fatalf("there are no reports of the group %s: %v", group, err)
	}

	for _, file := range files {
		args := strings.Split(strings.TrimSpace(string(f.read(file))), "\n")
		want := f.parseJSON(f.read(strings.TrimSuffix(file, ".args") + ".json"))

		result := f.program().Run(f.Context(), append(args, more...)...)
		isOfStrandedNode := group == "early" && result.ExitCode == usage.ExitUnknown
		if result.Err != nil && !isOfStrandedNode {
			f.Fatal(result)
		}

		got := f.parseJSON([]byte(result.Stdout))
		if group == "late" {
			f.allowLongerIndex(got, want)
		}

		for _, difference := range compareJSON("", got, want) {
			f.Errorf("posnet %v: %s", args, difference)
		}
	}
}

// allowLongerIndex adapts the expected history of an archive that began at a snapshot, and now backfills older blocks.
func (f *fixture) allowLongerIndex(got, want any) {
	indexOf := func(history any) (index map[string]any, from int64) {
		index = history.(map[string]any)["index"].(map[string]any)
		from, err := index["from"].(json.Number).Int64()
		f.must(err)
		return index, from
	}

	_, from := indexOf(got)
	if index, reportedFrom := indexOf(want); from <= reportedFrom {
		delete(index, "from")
		delete(index, "building")
	}
}

// parseJSON keeps numbers as text: a float64 would round the times of records.
func (f *fixture) parseJSON(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	f.must(decoder.Decode(&value))

	return value
}

// compareJSON returns the differences between two values. Interfaces grow, so got may have further fields.
func compareJSON(path string, got, want any) (differences []string) {
	mismatch := func() []string {
		return []string{fmt.Sprintf("%s is %v, and the release reported %v", path, got, want)}
	}

	switch want := want.(type) {
	case map[string]any:
		object, ok := got.(map[string]any)
		if !ok {
			return mismatch()
		}

		for name, value := range want {
			if field, ok := object[name]; ok {
				differences = append(differences, compareJSON(path+"."+name, field, value)...)
			} else {
				differences = append(differences, path+"."+name+" is missing")
			}
		}

	case []any:
		array, ok := got.([]any)
		if !ok || len(array) != len(want) {
			return mismatch()
		}

		for i, value := range want {
			differences = append(differences, compareJSON(fmt.Sprintf("%s[%d]", path, i), array[i], value)...)
		}

	default:
		if got != want {
			return mismatch()
		}
	}

	return differences
}
