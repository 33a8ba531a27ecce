package main

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/compat/describe"
)

var commandChanges = map[string]struct {
	apply   func(up *cobra.Command)
	message string
}{
	"none":           {func(*cobra.Command) {}, ""},
	"new flag":       {func(c *cobra.Command) { c.Flags().Bool("detach", false, "usage") }, ""},
	"hidden command": {func(c *cobra.Command) { c.Hidden = true }, ""},
	"alias": {func(c *cobra.Command) {
		c.Use = "run"
		c.Aliases = []string{"up"}
	}, ""},
	"grouped help": {func(c *cobra.Command) {
		c.Parent().AddGroup(&cobra.Group{ID: "network", Title: "Run a network:"})
		c.GroupID = "network"
	}, ""},
	"deprecated flags": {func(c *cobra.Command) {
		_ = c.Flags().MarkDeprecated("filename", "use another")
		_ = c.Flags().MarkDeprecated("plain", "use another")
	}, ""},

	"command": {func(c *cobra.Command) { c.Use = "run" }, "command posnet up: removed"},
	"flag":    {(*cobra.Command).ResetFlags, "flag posnet up --plain: removed"},
	"shorthand": {func(c *cobra.Command) {
		c.ResetFlags()
		c.Flags().String("filename", "", "usage")
		c.Flags().StringP("format", "f", "", "usage")
	}, "--filename: shorthand changed"},
	"type": {func(c *cobra.Command) {
		c.ResetFlags()
		c.Flags().String("plain", "", "usage")
	}, "--plain: value changed"},
	"optional value": {func(c *cobra.Command) { c.Flag("filename").NoOptDefVal = "-" }, "--filename: value changed"},
	"type of hidden flag": {func(c *cobra.Command) {
		c.ResetFlags()
		c.Flags().IntP("filename", "f", 0, "usage")
		_ = c.Flags().MarkHidden("filename")
	}, "--filename: value changed"},
}

func readCommands(t *testing.T, program *cobra.Command) *surface {
	described, err := describe.Programs(program)
	must(t, err)

	f := features{}
	for name, attributes := range described {
		f[name] = attributes
	}
	return &surface{features: f}
}

func TestCommands(t *testing.T) {
	read := func(t *testing.T, change string) *surface {
		fail := func(*cobra.Command, []string) { t.Error("the check must not run a command") }
		up := &cobra.Command{Use: "up", Short: "Run a network", Run: fail}
		up.Flags().StringP("filename", "f", "", "usage")
		up.Flags().Bool("plain", false, "usage")

		program := &cobra.Command{Use: "posnet", Run: fail}
		program.AddCommand(up)

		commandChanges[change].apply(up)
		return readCommands(t, program)
	}

	releases := record(t, read(t, "none"))
	for name, change := range commandChanges {
		t.Run(name, func(t *testing.T) { checkVerdict(t, releases, read(t, name), change.message) })
	}
}
