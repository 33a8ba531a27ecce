package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
)

type versionInfo struct {
	Version  string `json:"version"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
	Commit   string `json:"commit,omitempty"`   // go run records none
	Modified bool   `json:"modified,omitempty"` // the checkout had uncommitted changes
}

// newVersionInfo describes a build, which is nil if unknown.
func newVersionInfo(version string, build *debug.BuildInfo) versionInfo {
	v := versionInfo{Version: version, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if build == nil {
		return v
	}

	for _, setting := range build.Settings {
		switch setting.Key {
		case "vcs.revision":
			v.Commit = setting.Value
		case "vcs.modified":
			v.Modified = setting.Value == "true"
		}
	}

	return v
}

func (v versionInfo) String() string {
	text := fmt.Sprintf("posnet %s %s %s", v.Version, v.Go, v.Platform)
	if v.Commit != "" {
		text += fmt.Sprintf(" commit %.12s", v.Commit)
	}
	if v.Modified {
		text += " (modified)"
	}

	return text
}

// addVersion adds the command version and the flag --version.
func addVersion(root *cobra.Command, version string) {
	build, _ := debug.ReadBuildInfo()
	info := newVersionInfo(version, build)

	var format output.Format[versionInfo]
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Example: "  posnet version",
		Args:    usage.Args(""),
		RunE:    func(cmd *cobra.Command, _ []string) error { return format.Print(cmd, info, info.String()) },
	}
	format.AddFlag(cmd)
	root.AddCommand(cmd)

	wantsVersion := root.Flags().Bool("version", false, "print the version")
	root.RunE = func(root *cobra.Command, args []string) error {
		if *wantsVersion {
			return cmd.RunE(root, args)
		}
		return root.Help()
	}
}
