package test

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/document"
)

// maxParallel keeps the requests of one command moderate: each run starts kubectl once a second.
const maxParallel = 16

// ClusterFlags are the flags of kubectl posnet test.
type ClusterFlags struct {
	Flags
	settings   settings
	experiment experimentFlags
	parallel   int
}

// experimentOnlyFlags would change the user's own objects in a test without a temporary network.
var experimentOnlyFlags = []string{"spec", "step", "rate", "load", "csv", "parallel"}

// AddFlags adds the flags and arguments.
func (f *ClusterFlags) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.Flags.AddFlags(cmd)
	f.settings.addFlags(flags)
	f.experiment.addFlags(flags)

	flags.Lookup("runs").Usage = "number of runs of each combination, each on a temporary network"
	flags.Lookup("vary").Usage =
		"NAME=VALUE,VALUE: run with each value of image, load.rate, load.dataBytes, steps.STEP.FIELD " +
			"or another field of the network's spec; can be repeated"
	flags.IntVar(&f.parallel, "parallel", 1,
		fmt.Sprintf("number of runs at the same time, up to %d; networks on the same hosts slow each other", maxParallel))
}

// Check validates the flags that a test of an existing network has, too.
func (f *ClusterFlags) Check(cmd *cobra.Command) error {
	if len(f.Files) == 0 {
		return errNoFiles
	}
	return f.check(cmd)
}

// IsExperiment reports whether the flags ask for temporary networks. The error is that of a flag which needs them.
func (f *ClusterFlags) IsExperiment(cmd *cobra.Command) (bool, error) {
	if f.experiment.areSet(cmd.Flags()) {
		return true, nil
	}

	if i := slices.IndexFunc(experimentOnlyFlags, cmd.Flags().Changed); i >= 0 {
		return false, usage.Errorf("--%s requires --vary or --runs: add --runs 1 for one run on a temporary network", experimentOnlyFlags[i])
	}
	return false, nil
}

// RunExperiments runs each test with each combination.
func (f *ClusterFlags) RunExperiments(cmd *cobra.Command, cluster Cluster) ([]*testreport.Run, error) {
	if err := f.checkExperiment(); err != nil {
		return nil, err
	}
	s, err := f.newSuite(cmd, f.settings, f.experiment)
	if err == nil {
		err = s.design.checkForRealNodes()
	}
	if err != nil {
		return nil, err
	}

	if s.design.variesPrograms() {
		return nil, usage.Errorf("--vary %s works only on this host: in a cluster, use --vary image=IMAGE,IMAGE", programFactor)
	}

	objects, err := LoadFiles(f.Files)
	if err != nil {
		return nil, err
	}
	source := clusterSource{objects, s.errs}
	s.source = source

	args := cluster.ReplayFlags(source.namespaces())
	d := clusterDriver{cluster: cluster, args: args, files: f.Files, runs: f.experiment.runs, parallel: f.parallel}
	return s.runExperiments(cmd.Context(), d)
}

func (f *ClusterFlags) checkExperiment() error {
	switch {
	case f.Command.IsGiven():
		return usage.Errorf("--vary and --runs cannot be combined with a command after --, because a temporary network admits no client")
	case f.parallel < 1 || f.parallel > maxParallel:
		return usage.Errorf("--parallel is %d: it must be from 1 to %d", f.parallel, maxParallel)
	case slices.ContainsFunc(f.Files, document.IsURL):
		return usage.Errorf("--vary and --runs cannot be combined with a URL in -f: download the file")
	}
	return nil
}
