package local

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
)

// sampleFlags select the network that posnet init would write, for a run without a file.
type sampleFlags struct {
	name  string
	specs []string
}

func (f *sampleFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.name, "sample", "",
		`run this sample of "posnet init", such as staking; of a test, only its network`)
	cmd.Flags().StringArrayVar(&f.specs, "spec", nil,
		"settings to merge into the spec of the sample, in YAML or JSON; can be repeated")
	usage.CompleteFlag(cmd, "sample", cobra.FixedCompletions(sampleCompletions(), cobra.ShellCompDirectiveNoFileComp))
}

func (f *sampleFlags) isSet() bool { return f.name != "" || len(f.specs) > 0 }

// args returns the arguments that select the same sample again.
func (f *sampleFlags) args() (args []string) {
	if f.isSet() {
		args = []string{"--sample", cmp.Or(f.name, devName)}
	}
	for _, spec := range f.specs {
		args = append(args, "--spec", spec)
	}
	return args
}

// check rejects flags that leave open which network is meant.
func (f *sampleFlags) check(cmd *cobra.Command) error {
	switch {
	case f.isSet() && cmd.Flags().Changed("filename"):
		return usage.Errorf("--sample and --spec cannot be combined with -f: run either a sample or a file")
	case f.isSet() && f.name == "" && hasDefaultManifest():
		return specWithoutSampleError(admin.DefaultManifest)
	}

	return nil
}

func specWithoutSampleError(manifestPath string) error {
	return usage.Errorf("--spec changes a sample, not %s: edit that file, or name a sample with --sample", manifestPath)
}

// read returns the network. chainDir is the directory in which its chain may continue; empty: the chain is new.
func (f *sampleFlags) read(chainDir string, warnings io.Writer) (*manifest.Input, error) {
	s, err := findSample(cmp.Or(f.name, devName))
	if err != nil {
		return nil, err
	}

	s.text = fitToDirectory(s, chainDir)
	if s, err = s.withSpecs(f.specs, warnings); err != nil {
		return nil, err
	}

	source := "the sample " + s.name
	text, _, _ := strings.Cut(s.text, documentSeparator)
	network, err := manifest.Read(source, strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	if name := network.Spec.Ledger.Snapshot; name != "" {
		return nil, fmt.Errorf("the snapshot %s requires files: write the manifest with posnet init, "+
			"and name both files with -f", name)
	}

	return &manifest.Input{Network: network, Source: source}, nil
}
