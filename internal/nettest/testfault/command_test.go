package testfault_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/nettest/testfault"
)

func TestExamples(t *testing.T) {
	for _, k := range testfault.Commands() {
		f, err := testfault.Parse(k.Field + " " + k.Command.Example)
		if err != nil || f.Kind != k || len(f.Validators) == 0 || k.Command.Short == "" || k.Command.Arguments == "" {
			t.Errorf("%s: got %v, %v", k.Field, f.Validators, err)
		}
	}
}

func TestInvalidCommands(t *testing.T) {
	for text, want := range map[string]string{
		"":                   "is no fault",
		"explode a":          "must begin with one of disconnect, partition",
		"forge a":            "is no fault",
		"stop":               "as in stop dave",
		"stop a,":            `"" is not the name`,
		"stop a \x1b[2J":     `"\x1b[2J" is not the name`,
		"partition a,b b":    "b is listed twice",
		"cut a":              "needs a colon",
		"cut :":              "needs a colon",
		"cut a:b:c":          "is not the name",
		"delay 200 dave":     "from 1ms to 10s",
		"delay 11s":          "from 1ms to 10s",
		"delay dave 200ms":   "as in delay 200ms dave",
		"delay 1s dave dave": "listed twice",
	} {
		if _, err := testfault.Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, k := range testfault.Commands() {
		f.Add(k.Field + " " + k.Command.Example)
	}

	f.Fuzz(func(t *testing.T, text string) {
		fault, err := testfault.Parse(text)
		if err != nil {
			return
		}

		network := testfault.Apply([]testfault.Fault{fault}, append([]string{"other"}, fault.Validators...))
		for _, name := range fault.Validators {
			if network.Order("test", name); !strings.Contains(text, name) {
				t.Errorf("%q lists %s", text, name)
			}
		}
	})
}
