package admin

import (
	"cmp"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/internal/basics/shell"
)

// CommandLines writes the commands that messages advise, with the flags that lead to the network of the message.
// It omits the flags that make no difference in this process. The zero value adds none.
//
// A running network also writes messages for its clients, which may work in other directories. Each request therefore
// carries the flags that its client needs. Once those of any client differ from its own, the network writes flags that
// work everywhere: the absolute directory, and its name.
type CommandLines struct {
	dir, network     string
	urls             []string     // of its nodes, as far as they are known
	hasDistantReader *atomic.Bool // shared by all copies

	program string
	fixed   []string
}

// LinesFor returns the command lines for a network in dir. If the user has not chosen one, the name is empty.
func LinesFor(dir, network string) CommandLines {
	return CommandLines{dir: dir, network: network, hasDistantReader: new(atomic.Bool)}
}

// LinesWith returns the command lines for a network that is not stored here. They repeat the flags that the user gave.
func LinesWith(program string, flags ...string) CommandLines {
	return CommandLines{program: program, fixed: flags}
}

// Lines returns the command lines for a running network.
func (n *Network) Lines() CommandLines {
	c := LinesFor(n.foundIn, n.Name)
	c.urls = n.URLs()
	return c
}

// Dir returns the directory that was given to LinesFor.
func (c CommandLines) Dir() string { return c.dir }

// Command returns a command line that selects the network.
func (c CommandLines) Command(args ...string) string { return c.start(args) + c.Flags() }

// Flags returns the end of each Command, with a leading space. It is for the packages that a cluster shares.
func (c CommandLines) Flags() string {
	// Unless a flag selects the network, a command follows a variable that names another one, or fails.
	firstListed, _, _ := strings.Cut(os.Getenv("POSNET_URLS"), ",")
	address := cmp.Or(os.Getenv("POSNET_URL"), firstListed)
	isVariableElsewhere := address != "" && !slices.Contains(c.urls, address)
	isOther := func(name string) bool { return name != c.network }

	flags := c.dirFlag()
	if c.network != "" && (c.isReadElsewhere() || isVariableElsewhere || slices.ContainsFunc(Started(c.dir), isOther)) {
		flags += " --network " + shell.Words(c.network)
	}
	return flags
}

// InDir is Command for arguments that name the network themselves, as in "down dev".
func (c CommandLines) InDir(args ...string) string { return c.start(args) + c.dirFlag() }

// Up returns a command line of posnet up. It names each directory but the default, because up searches no parent if it gets -f.
func (c CommandLines) Up(args ...string) string {
	if !isSameDir(c.dir, StartDir()) {
		args = slices.Concat(args, []string{"--dir", c.dir})
	}
	return c.start(append([]string{"up"}, args...))
}

func (c CommandLines) start(args []string) string {
	return cmp.Or(c.program, "posnet") + " " + shell.Words(slices.Concat(args, c.fixed)...)
}

func (c CommandLines) dirFlag() string {
	if c.dir == "" {
		return ""
	}
	if c.isReadElsewhere() {
		return " --dir " + shell.Words(realPath(c.dir))
	}

	if usual := Locate(DefaultDir, false); isSameDir(c.dir, usual.Dir) && !usual.Hides(c.network) {
		return ""
	}
	return " --dir " + shell.Words(c.dir)
}

// isSameDir also compares directories that do not exist yet.
func isSameDir(a, b string) bool { return filepath.Clean(a) == filepath.Clean(b) || isSameFile(a, b) }

// readerHeader has a command line as the client would write it.
const readerHeader = "Posnet-Command-Line"

func (c CommandLines) header() string { return url.QueryEscape(c.Command("status")) }

func (c CommandLines) isReadElsewhere() bool {
	return c.hasDistantReader != nil && c.hasDistantReader.Load()
}

// noteReaders returns a handler that notices the clients for which the short command lines are wrong.
func (c CommandLines) noteReaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if needed := r.Header.Get(readerHeader); needed != "" && c.hasDistantReader != nil && needed != c.header() {
			c.hasDistantReader.Store(true)
		}
		next.ServeHTTP(w, r)
	})
}
