// Command extract writes the source of a release to a directory. It runs in the root of the repository:
//
//	go run ./hack/extract COMMIT DIRECTORY
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/internal/testkits/releasetest"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: extract COMMIT DIRECTORY")
		os.Exit(2)
	}

	if err := releasetest.Extract(context.Background(), ".", os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "extract:", err)
		os.Exit(1)
	}
}
