package main

import (
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/posnet/posnet/internal/testkits/floatcheck"
)

// survivesFloat implements "floatsafe FILE...": no number in these files of JSON changes in a float64.
func survivesFloat(ts *testscript.TestScript, negated bool, files []string) {
	if negated || len(files) == 0 {
		ts.Fatalf("usage: floatsafe FILE...")
	}

	for _, file := range files {
		if err := floatcheck.JSON([]byte(ts.ReadFile(file))); err != nil {
			ts.Fatalf("%s: %v", file, err)
		}
	}
}
