package validator

import (
	"os"
	"os/exec"
	"runtime"

	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/node/config"
)

// crowdedNodesPerCore is where batch scheduling begins. With fewer nodes, its delays would slow down blocks.
const crowdedNodesPerCore = 8

// hostShare describes how the nodes of a network share this host.
type hostShare struct{ nodes, cores int }

// shareOf returns the share of the node in a directory.
func shareOf(dir string) hostShare {
	s := hostShare{nodes: 1, cores: runtime.NumCPU()}
	if os.Getenv("GOMAXPROCS") == "" {
		s.cores = runtime.GOMAXPROCS(0) // the default follows the limit of a container
	}

	if file, err := config.Open(state.NodeFiles(dir).Config); err == nil { // otherwise the node reports the error
		s.nodes += len(file.Config().Peers)
	}

	return s
}

// start adapts the command of a node to its share, and calls the function that starts it.
func (s hostShare) start(cmd *exec.Cmd, start func() error) error {
	// A second thread would find no core, and only look for work.
	if s.nodes > s.cores && os.Getenv("GOMAXPROCS") == "" {
		cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1")
	}

	if s.nodes >= crowdedNodesPerCore*s.cores {
		return withBatchScheduling(start)
	}
	return start()
}
