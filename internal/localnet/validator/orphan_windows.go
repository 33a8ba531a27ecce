package validator

import (
	"os/exec"

	"github.com/posnet/posnet/internal/basics/processgroup"
)

// startTethered starts a child that ends with this process, even if it is suspended by then. The caller calls release after its exit.
func startTethered(cmd *exec.Cmd) (release func(), err error) {
	group, err := processgroup.Start(cmd)
	if err != nil {
		return nil, err
	}

	return group.Close, nil
}
