package cli

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/flagtest"
)

func TestPathFlagsExpandHome(t *testing.T) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		usage.Prepare(root)

		flagtest.CheckHomePaths(t, root, "account", "allowed-hosts", "context", "cursor", "data", "from", "host", "image", "kind", "lang",
			"load", "log-level", "name", "namespace", "network", "output", "ready-line", "remove", "sample", "spec", "step", "to",
			"trust", "until", "url", "validator", "vary")
	}
}
