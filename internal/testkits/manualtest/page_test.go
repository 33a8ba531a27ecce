package manualtest

import (
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// parse reads a page whose fences are tildes, which a raw string can contain.
func parse(t testing.TB, text string) *Page {
	return Parse(t, "page", strings.ReplaceAll(text, "~~~", fence))
}

func TestOutputBelongsToTheLastCommandOfItsSection(t *testing.T) {
	got := parse(t, `
~~~sh
posnet up   # a comment
posnet status
~~~
~~~powershell
posnet.exe status
~~~
~~~text
# ready
~~~
~~~console
$ posnet mine 1
mined
$ ls
file
~~~
~~~sh
posnet down
~~~
## Another section
~~~text
unrelated
~~~`).PosnetCommands()

	if want := []Command{{"up", ""}, {"status", "# ready\n"}, {"mine 1", "mined\n"}, {"down", ""}}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWords(t *testing.T) {
	got := Words(t, `set  'a "b"' --when="it's so" ''`)
	if want := []string{"set", `a "b"`, "--when=it's so", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// failure notes the end of a test, without failing the real one.
type failure struct {
	testing.TB
	hasHappened bool
}

func (f *failure) Fatalf(string, ...any) {
	f.hasHappened = true
	runtime.Goexit()
}

func TestNoMatchFailsTheTest(t *testing.T) {
	const page = "~~~sh\nls\n~~~\n"

	for name, read := range map[string]func(testing.TB){
		"no block":         func(t testing.TB) { parse(t, "prose").All() },
		"another language": func(t testing.TB) { parse(t, page).Blocks("go", "") },
		"another prefix":   func(t testing.TB) { parse(t, page).First("sh", "cd") },
		"no file":          func(t testing.TB) { parse(t, page).Files("sh") },
		"no output":        func(t testing.TB) { parse(t, page).Examples("") },
		"no posnet":        func(t testing.TB) { parse(t, page).PosnetCommands() },
		"an open block":    func(t testing.TB) { parse(t, "~~~sh\nls\n") },
		"an open quote":    func(t testing.TB) { Words(t, `echo "a`) },
	} {
		f := &failure{TB: t}
		var wg sync.WaitGroup
		wg.Go(func() { read(f) })

		if wg.Wait(); !f.hasHappened {
			t.Errorf("%s: the test continues", name)
		}
	}
}
