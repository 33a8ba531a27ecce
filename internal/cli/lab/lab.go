// Package lab has the commands for the labs of docs/lab.md and docs/lab2.md, in which students write a ledger server.
package lab

import (
	"cmp"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/lab/marks"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

const (
	// assignedURL is where the assignment asks a server to listen.
	assignedURL = "ws://localhost:9000/ws"
	// maxDuration limits --span and --timeout. A check takes a multiple of both.
	maxDuration = time.Hour
)

type checkFlags struct {
	span, timeout time.Duration
	seed          uint64
	servers       int
	language      string
	each          []string
	csv           string
	junit, html   string
	output        output.Format[result]
}

// New returns the command lab.
func New() *cobra.Command {
	cmd := usage.NewGroup("lab", "Start the lab, and check a student's ledger server")
	cmd.AddCommand(newInit(), newCheck())
	return cmd
}

func newCheck() *cobra.Command {
	var f checkFlags
	cmd := &cobra.Command{
		Use:   "check [URL...] [-- COMMAND [ARG...]]",
		Short: "Check a server against the requirements of the lab",
		Long: `Send the requests of the lab to the websocket at URL, and list each requirement
as met, not met or not checked. A requirement that is not met comes with its
requests, the responses and a hint. "posnet manual lab" prints the assignment.

With a COMMAND, start the server, check it, and stop it. The URL is then
optional, and ` + assignedURL + ` by default. With --each, do that in
the directory of each student. This runs their code with your permissions, so
use a container.

The check adds about 50 records to the ledger. They use new accounts, so you
can repeat it without restarting the server. No other client should send
records meanwhile.

For the homework, it waits for four blocks, or three if --span is more than a
minute. Set the same span in the server and here.

In the second lab, three servers keep one ledger: see "posnet manual lab2". With
--servers 3, start COMMAND three times, with the arguments of that assignment.
The check then also restarts the servers, and delays and cuts their links. With
three or more URLs, it checks running servers as far as it can without that.

The exit code is 0 if all requirements are met, 1 if one is not met, and 3 if
the check could not finish. The extra does not count.`,
		Example: `  posnet lab check ws://localhost:9000/ws               # blocks of three records
  posnet lab check ws://localhost:9000/ws --span 10s    # the homework
  posnet lab check -- python3 server.py
  posnet lab check --each "handins/*" --csv marks.csv -- python3 server.py
  posnet lab check --servers 3 -- python3 server.py     # the second lab`,
		ValidArgsFunction: usage.CompleteCommand,
		Args:              f.check,
		RunE:              f.run,
	}

	f.output.AddFlag(cmd)
	flags := cmd.Flags()
	flags.DurationVar(&f.span, "span", 0, "expect a block when the oldest and the newest record are this far apart")
	flags.DurationVar(&f.timeout, "timeout", 10*time.Second,
		"time to wait for a connection, a response or a late block; a COMMAND gets at least "+minStartTimeout.String()+" to start")
	flags.IntVar(&f.servers, "servers", 1, "number of servers that COMMAND is started as: 1, or 3 for the second lab")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the amounts and the order of the records")
	flags.StringVar(&f.language, "lang", string(phrase.English), "language of the results and the report: en or zh")
	flags.StringArrayVar(&f.each, "each", nil, "run the command in each directory that matches this `pattern`; can be repeated")
	flags.StringVar(&f.csv, "csv", "", "with --each, write the points to this `file`, and the reports to a directory next to it")
	flags.StringVar(&f.junit, "junit", "", "write a JUnit report to this file")
	flags.StringVar(&f.html, "report", "", "write an HTML report to this file")

	usage.CompleteFlag(cmd, "lang", usage.Complete(usage.Words(string(phrase.English), string(phrase.Chinese))))
	usage.CompleteFlag(cmd, "each", usage.CompleteDirs)
	usage.CompleteFlag(cmd, "csv", cobra.FixedCompletions([]string{"csv"}, cobra.ShellCompDirectiveFilterFileExt))

	return cmd
}

// splitArgs returns the arguments before and after the dashes. Without others, dashes can also precede the URL.
func splitArgs(cmd *cobra.Command, args []string) (own, command []string) {
	dash := cmd.ArgsLenAtDash()
	isOnlyURL := dash == 0 && len(args) == 1 && isURL(args[0])
	if dash < 0 || isOnlyURL {
		return args, nil
	}
	return args[:dash], args[dash:]
}

func isURL(arg string) bool {
	u, err := nodeurl.Parse(arg)
	return err == nil && (u.Port() != "" || strings.Contains(arg, "://"))
}

func (f *checkFlags) check(cmd *cobra.Command, args []string) error {
	own, command := splitArgs(cmd, args)
	_, isLanguage := phrase.ParseLanguage(f.language)

	switch {
	case len(f.each) > 0 && len(own) > 0 && !isURL(own[len(own)-1]):
		return usage.Errorf(`unexpected argument %q: put the pattern of --each in quotes, and -- before the command`, own[0])
	case len(f.each) > 0 && len(command) == 0:
		return usage.Errorf("--each requires a command, such as -- python3 server.py")
	case len(f.each) == 0 && f.csv != "":
		return usage.Errorf(`--csv requires --each, such as --each "handins/*"`)
	case slices.Contains([]string{".xlsx", ".xls", ".ods"}, strings.ToLower(filepath.Ext(f.csv))):
		return usage.Errorf("--csv %s is invalid: a spreadsheet opens it only with a name such as marks.csv", f.csv)
	case cmd.Flags().Changed("span") && (f.span < requirements.MinSpan || f.span > maxDuration):
		return usage.Errorf("--span %v is invalid: must be %v to %v, such as 10s", f.span, requirements.MinSpan, maxDuration)
	case f.timeout > maxDuration:
		return usage.Errorf("--timeout %v is invalid: must be at most %v", f.timeout, maxDuration)
	case !isLanguage:
		return invalidLanguage(f.language)
	case f.isSecondLab(own):
		if err := cmp.Or(checkServerCount(f.servers), f.checkSecondLab(own, command)); err != nil {
			return err
		}
	case len(command) == 0 || len(own) > 1:
		if err := usage.Args("URL")(cmd, own); err != nil {
			return err
		}
	}
	return usage.CheckTimeout(f.timeout)
}

func (f *checkFlags) isSecondLab(args []string) bool {
	return f.servers != 1 || (len(args) > 1 && isURL(args[1]))
}

func invalidLanguage(tag string) error {
	return usage.Errorf("--lang %.40q is invalid: must be en or zh", tag)
}

func (f *checkFlags) run(cmd *cobra.Command, args []string) error {
	output.QueueWrites(cmd, output.Results)

	own, command := splitArgs(cmd, args)

	if len(own) == 0 && !f.isSecondLab(own) {
		own = []string{assignedURL}
	}

	urls, err := parseURLs(own)
	if err != nil {
		return err
	}
	if err := findProgram(command); err != nil {
		return err
	}

	files, err := testreport.PrepareFiles(testreport.Paths{JUnit: f.junit, HTML: f.html}, []string{f.csv})
	if err != nil {
		return err
	}

	c := f.newChecker(cmd, urls, command)
	if f.span == 0 && slices.ContainsFunc(command, func(arg string) bool { return strings.HasPrefix(arg, "--span") }) {
		c.status.Print("only the command has --span: for the homework, also put it before the dashes")
	}

	if len(f.each) > 0 {
		return f.checkClass(cmd, c, files)
	}
	return f.checkOne(cmd, c, files)
}

// findProgram keeps a missing interpreter from counting as the mistake of each student.
func findProgram(command []string) error {
	if len(command) == 0 {
		return nil
	}
	if isStudents := filepath.Base(command[0]) != command[0] && !filepath.IsAbs(command[0]); isStudents {
		return nil // such as ./run.sh
	}

	_, err := exec.LookPath(command[0])
	switch {
	case err == nil:
		return nil
	case len(command) == 1 && strings.Contains(command[0], " "):
		return usage.Errorf("cannot run the command %q: write it without quotes", command[0])
	}
	return usage.Errorf("cannot run the command: %w", err)
}

func (f *checkFlags) newChecker(cmd *cobra.Command, urls []*url.URL, command []string) *checker {
	language, _ := phrase.ParseLanguage(f.language) // check has tested it

	isSecondLab := len(urls) != 1

	guide := marks.Assignment
	switch {
	case isSecondLab:
		guide = marks.SecondLab
	case f.span > 0:
		guide = marks.Homework
	}

	return &checker{
		isSecondLab: isSecondLab, urls: urls, command: command, guide: guide, status: output.NewStatusLine(cmd.ErrOrStderr()),
		options: requirements.Options{Seed: f.seed, Language: language, Span: f.span, Timeout: f.timeout, StartTimeout: f.timeout},

		// In the log of a class, the row of each student shows the progress.
		hidesWaits: len(f.each) > 0 && !output.IsTerminal(cmd.ErrOrStderr()),
	}
}
