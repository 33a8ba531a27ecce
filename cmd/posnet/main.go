// Command posnet runs proof-of-stake networks on this host and queries running nodes.
package main

import (
	"os"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli"
	"github.com/posnet/posnet/internal/localnet/validator"
)

// version is a variable so that the linker can set it: see VERSION in the Makefile.
var version = release.Version

func main() {
	validator.Main(version)
	os.Exit(cli.Run(version))
}
