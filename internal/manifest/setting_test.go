package manifest

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

func TestSettingsBecomeOneEdit(t *testing.T) {
	text, err := EditOf([]Setting{
		{"validators.7.stake", "30"}, {"builder.when", "true"}, {"validators.bob", "{stake: 2}"}, {"validators.7.replicas", "2"},
		{"builder.interval", "1s"}, {"faucet.enabled", "true"}, {"validators.7.builder.when", `idle > duration('1s') # "a": [b]`},
	})
	if err != nil || strings.Contains(text, "\n") {
		t.Fatalf("got %q and %v", text, err)
	}

	const want = `{"builder":{"interval":"1s","when":"true"},"faucet":{"enabled":true},"validators":[` +
		`{"builder":{"when":"idle \u003e duration('1s') # \"a\": [b]"},"name":"7","replicas":2,"stake":30},{"name":"bob","stake":2}]}`
	if edit, warnings, err := ParseEdit(text); string(edit) != want || len(warnings) > 0 {
		t.Errorf("got %s with %v and %v, want %s", edit, warnings, err, want)
	}
}

func TestSplitList(t *testing.T) {
	got, err := SplitList(`[010, "a, b", pool.size >= 1, {stake: 1, replicas: 2}, [a]]`)
	if want := []string{"010", "a, b", "pool.size >= 1", "{stake: 1, replicas: 2}", "[a]"}; !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}

	// YAML would drop or replace a part of each.
	for _, text := range []string{"[a] b", "[a], [b]", "[a] # b", "[!a]", "[&a b, c]", "[a]]\nother: [b", "[a # b\n]"} {
		if got, err := SplitList(text); err == nil {
			t.Errorf("%q gives %q", text, got)
		}
	}
}

func FuzzSettings(f *testing.F) {
	f.Add("validators.alice", "[{stake: 1}, 2]")
	f.Add("builder.when", `["a, b", &x c, *x]`)
	f.Add("template.labels.a", "[[], {}]")
	loadSchema() // outside of the measured function

	f.Fuzz(func(t *testing.T, path, list string) {
		fuzzcheck.CheckAllocation(t, 16<<20+uint64(20_000*len(path+list)), func() {
			values, err := SplitList(list)
			fuzzcheck.CheckError(t, err)

			for _, value := range values {
				_, err := EditOf([]Setting{{path, value}})
				fuzzcheck.CheckError(t, err)
				ParseInteger(value)
			}
		})
	})
}
