package test

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// Flags are the flags and arguments that laptop and cluster have in common.
type Flags struct {
	Files   []string
	Output  output.Format[testreport.Objects]
	Command testcommand.Options

	reports testreport.Paths
}

// AddFlags adds the flags and arguments that laptop and cluster have in common.
func (f *Flags) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVarP(&f.Files, "filename", "f", nil,
		"files or directories with tests, networks and snapshots, YAML or JSON; - for standard input")
	keepPathsWhole(flags.Lookup("filename"))
	flags.VarP(&f.Output, "output", "o", "print only the tests with their status: json or yaml")
	flags.StringVar(&f.reports.JUnit, "junit", "", "write a JUnit report to this file")
	flags.StringVar(&f.reports.HTML, "report", "", "write an HTML report with a timeline to this file")
	flags.StringVar(&f.reports.CSV, "csv", "", "write a row for each combination, run and step to this file")

	f.Command.AddFlags(cmd)
}

func (f *Flags) check(cmd *cobra.Command) error {
	return cmp.Or(f.Command.Parse(cmd), usage.CheckOutput(f.Output, "", "json", "yaml"))
}

var errNoFiles = usage.Errorf("--filename (-f) is required: name a file with a network or a test; posnet init writes one")
