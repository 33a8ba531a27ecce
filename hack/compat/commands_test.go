package main

import (
	"os"
	"testing"

	"github.com/spf13/cobra"
)

// changeEnv makes the test binary a Cobra program, with the change of commandChanges that it names.
const changeEnv = "COMPAT_TEST_CHANGE"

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
	"type of hidden flag": {func(c *cobra.Command) {
		c.ResetFlags()
		c.Flags().IntP("filename", "f", 0, "usage")
		_ = c.Flags().MarkHidden("filename")
	}, "--filename: removed"},
}

func TestMain(m *testing.M) {
	change, isProgram := commandChanges[os.Getenv(changeEnv)]
	if !isProgram {
		os.Exit(m.Run())
	}

	fail := func(*cobra.Command, []string) { panic("the check must not run a command") }
	up := &cobra.Command{Use: "up", Short: "Run a network", Run: fail}
	up.Flags().StringP("filename", "f", "", "usage")
	up.Flags().Bool("plain", false, "usage")

	program := &cobra.Command{Use: "posnet", Args: cobra.NoArgs, Run: fail}
	program.CompletionOptions.DisableDefaultCmd = true
	program.AddCommand(up)

	change.apply(up)
	if program.Execute() != nil {
		os.Exit(2)
	}
}

func TestCommands(t *testing.T) {
	self, err := os.Executable()
	must(t, err)
	dir := t.TempDir()
	must(t, os.Symlink(self, newPrograms(dir).path("posnet")))

	read := func(t *testing.T, change string, release features) *surface {
		t.Setenv(changeEnv, change)
		bin := newPrograms(dir)

		f := features{}
		must(t, f.addCommand(t.Context(), bin, "posnet"))
		f.addHidden(t.Context(), bin, release)
		return &surface{features: f}
	}

	release := read(t, "none", nil)
	releases := record(t, release)
	for name, change := range commandChanges {
		t.Run(name, func(t *testing.T) { checkVerdict(t, releases, read(t, name, release.features), change.message) })
	}
}
