//go:build unix

package validator_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/validator"
)

func TestParse(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	if err := errors.Join(os.WriteFile("a=b", nil, 0o700), os.WriteFile("text", nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	programs, err := validator.ParsePrograms([]string{"dave=a=b", "bob=./a=b"})
	if want := "bob runs " + dir + "/a=b, dave runs " + dir + "/a=b"; validator.DescribePrograms(programs) != want {
		t.Errorf("programs %v, %v; want %s", programs, err, want)
	}
	if err := validator.CheckProgramNames(programs, "n", []string{"bob", "carol", "dave"}); err != nil {
		t.Error(err)
	}
	if err := validator.CheckProgramNames(programs, "n", []string{"bob"}); !errors.As(err, new(validator.NameError)) {
		t.Errorf("a network without dave: %v", err)
	}

	for values, want := range map[string]string{
		"dave":              "must be NAME=PATH",
		"dave=":             "must be NAME=PATH",
		"=text":             "must be NAME=PATH",
		"dave=a=b dave=a=b": "names dave twice",
		"dave=sh":           dir + "/sh does not exist",
		"dave=.":            "is a directory",
		"dave=text":         "is not executable",
	} {
		if _, err := validator.ParsePrograms(strings.Fields(values)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", values, err, want)
		}
	}
}
