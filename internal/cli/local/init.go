package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/genesis"
)

// NewInit returns the command init.
func NewInit() *cobra.Command {
	var list strings.Builder
	for _, s := range loadSamples() {
		fmt.Fprintf(&list, "\n  %-16s %s", s.name, s.summary())
	}

	cmd := &cobra.Command{
		Use:   "init [SAMPLE]",
		Short: "Write a commented manifest to start from",
		Long: `Write a sample manifest to posnet.yaml, which "posnet up" then runs. An existing
file is never overwritten.

The samples that are described by a question below are tests. They are written
to SAMPLE.yaml, such as no-quorum.yaml, and you run them with "posnet test".

Samples (default dev):` + list.String(),
		Example: `  posnet init classroom
  posnet up

  posnet init no-quorum
  posnet test -f no-quorum.yaml

  posnet init staking --spec "staking: {epochBlocks: 5}" -f short-epochs.yaml

  posnet init quickstart -f - | kubectl apply -f -`,
		Args:              usage.Args("[SAMPLE]"),
		ValidArgsFunction: completeArg(func(*cobra.Command) []string { return sampleCompletions() }),
	}
	file := cmd.Flags().StringP("filename", "f", "", "file to write; - for standard output")
	specs := cmd.Flags().StringArray("spec", nil, "settings to merge into the spec of the network, in YAML or JSON; can be repeated")

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name := devName
		if len(args) > 0 {
			name = args[0]
		}

		s, err := findSample(name)
		if err != nil {
			return err
		}
		s.text = fitToDirectory(s, admin.StartDir())
		if s, err = s.withSpecs(*specs, cmd.ErrOrStderr()); err != nil {
			return err
		}

		return s.write(cmd, *file)
	}

	return cmd
}

// devName is the name of the built-in network, and of its sample.
const devName = "dev"

// classroomLimits matches the limits for guests in the sample classroom, with their comment. The file keeps them,
// because users apply it to networks that have them in their genesis.
var classroomLimits = regexp.MustCompile(`(?s)# Existing networks need these limits\..*maxBalance: \d+`)

// newClassroomLimits admit a large class, in which two guests cannot take half of the draw.
const newClassroomLimits = "maxGuests: 100\n    maxBalance: 100"

// fitToDirectory returns the text of a sample. If dir has a chain of an earlier release, that can continue with it.
// An empty dir has no chains.
func fitToDirectory(s sample, dir string) string {
	stored, err := genesis.Load(filepath.Join(dir, s.name, state.GenesisFile))
	hasChain := dir != "" && err == nil

	switch {
	case s.name == devName && hasChain && stored.Params.MaxDataBytes == 0:
		return strings.Replace(s.text, "maxDataBytes:", "# maxDataBytes:", 1)
	case s.name == "classroom" && (!hasChain || stored.Params.MaxGuests == 100):
		return classroomLimits.ReplaceAllLiteralString(s.text, newClassroomLimits)
	}

	return s.text
}

type sample struct {
	name   string
	text   string
	isTest bool
}

// loadSamples returns the networks, and then the tests. Reading embedded files cannot fail.
func loadSamples() (all []sample) {
	for _, dir := range []string{"", "tests/"} {
		files, _ := fs.Glob(samples.Files, dir+"*.yaml")
		for _, file := range files {
			text, _ := samples.Files.ReadFile(file)
			all = append(all, sample{name: sampleName(file), text: string(text), isTest: dir != ""})
		}
	}

	return all
}

func sampleCompletions() (completions []string) {
	for _, s := range loadSamples() {
		completions = append(completions, cobra.CompletionWithDesc(s.name, s.summary()))
	}

	return completions
}

func sampleName(file string) string { return strings.TrimSuffix(path.Base(file), ".yaml") }

func findSample(name string) (sample, error) {
	var names []string
	for _, s := range loadSamples() {
		if s.name == sampleName(name) {
			return s, nil
		}
		names = append(names, s.name)
	}

	return sample{}, usage.Errorf("there is no sample %q: must be one of %s", name, strings.Join(names, ", "))
}

var (
	firstClause = regexp.MustCompile(`\w[^:.\r\n]*`)
	// checkoutCommand matches the command in a sample's first comment, which only works in the repository.
	checkoutCommand = regexp.MustCompile(`go run \./cmd/posnet \w+ (?:-f|--sample) \S+`)
)

func (s sample) summary() string { return firstClause.FindString(s.text) }

func (s sample) defaultFile() string {
	if s.isTest {
		return s.name + ".yaml"
	}

	return admin.DefaultManifest
}

// command returns the command that runs the sample from a file.
func (s sample) command(file string) string {
	switch {
	case s.isTest:
		return "posnet test -f " + shell.Words(file)
	case file == admin.DefaultManifest:
		return "posnet up"
	}

	return "posnet up -f " + shell.Words(file)
}

func (s sample) write(cmd *cobra.Command, file string) error {
	toStdout := file == "-"
	if file == "" || toStdout {
		file = s.defaultFile()
	}

	text := checkoutCommand.ReplaceAllLiteralString(s.text, s.command(file))
	if toStdout {
		_, err := fmt.Fprint(cmd.OutOrStdout(), text)
		return err
	}

	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists: delete it, or name another file with -f", file)
	}
	if err != nil {
		return err
	}

	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(file)) // the first part of a manifest can be a valid manifest
	}

	_, err = fmt.Fprintf(output.Escaping(cmd.OutOrStdout()), "wrote %s: run it with %s\n", file, s.command(file))

	return err
}
