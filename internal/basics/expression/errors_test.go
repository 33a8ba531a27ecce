package expression

import (
	"strings"
	"testing"

	"cel.dev/cel-go/cel"
)

func TestMixedArithmeticNamesAConversionThatWorks(t *testing.T) {
	l := New("condition", "n > 1", "the variable is n", map[string]*cel.Type{"n": cel.IntType})

	for _, text := range []string{"n < 0.55 * %", "n < % / 2.0"} {
		_, err := l.Compile(strings.Replace(text, "%", "n", 1))
		if err == nil || !strings.Contains(err.Error(), "double(") {
			t.Errorf("%s: got the error %v", text, err)
		}

		if _, err := l.Compile(strings.Replace(text, "%", "double(n)", 1)); err != nil {
			t.Error(err)
		}
	}
}
