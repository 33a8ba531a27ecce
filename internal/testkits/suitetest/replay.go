package suitetest

import (
	"flag"
	"regexp"
	"runtime/debug"
	"strings"
)

// replayLine returns the command that repeats a test with an entry of the environment, in the form that "make test-long"
// collects. It keeps the tier and the package's own flags, because both can change what a seed does.
func replayLine(name, seedEntry string) string {
	words := []string{"replay:"}
	if isFull() {
		words = append(words, FullVariable+"=1")
	}

	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
	words = append(words, seedEntry, "go test -count=1 -timeout=0 -v", testedDir(), "-run", shellQuote(pattern))

	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") {
			words = append(words, "-"+f.Name+"="+shellQuote(f.Value.String()))
		}
	})
	return strings.Join(words, " ")
}

// testedDir returns the directory of the running package, relative to the top of the repository.
func testedDir() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "."
	}

	return "." + strings.TrimPrefix(strings.TrimSuffix(info.Path, ".test"), module)
}

func shellQuote(word string) string {
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
