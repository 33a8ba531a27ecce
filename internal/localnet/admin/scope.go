package admin

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/shell"
)

// This file decides where a command looks for networks. It reads no files and no variables: locate.go gathers the facts.

// Origin is the reason why a command uses a directory.
type Origin int

const (
	FromWorkingDir Origin = iota + 1 // ./.posnet, which need not exist
	FromParent                       // the .posnet of a project that contains the working directory
	FromVariable                     // POSNET_DIR
	FromFlag                         // --dir
	FromTest                         // the command runs under posnet test
)

// Scope is the set of networks among which a command chooses.
type Scope struct {
	Dir    string // empty for a test in a cluster
	Origin Origin

	only string // see Only

	// Within a test, these divide the networks in Dir: its command has started the first, and must not reach the others.
	own, protected []string
}

// surroundings are the facts that select a directory.
type surroundings struct {
	flag     string
	hasFlag  bool
	variable string
	path     []level // the working directory, and then its parents
}

// level is a directory on the way from the working directory to the root.
type level struct {
	dir         string // its .posnet
	hasNetworks bool
	hasManifest bool
	isProject   bool // it has a posnet.yaml or a .git
	isShared    bool // unrelated projects are below it, as in the home directory and /tmp
	isForeign   bool // it or its .posnet belongs to another user
}

// chooseDir returns the scope of a command outside of a test.
func chooseDir(s surroundings) Scope {
	switch {
	case s.hasFlag:
		return Scope{Dir: s.flag, Origin: FromFlag}
	case s.variable != "":
		return Scope{Dir: s.variable, Origin: FromVariable}
	}

	if parent, isFound := findParent(s.path); isFound && !parent.isShared {
		return Scope{Dir: parent.dir, Origin: FromParent}
	}
	return Scope{Dir: DefaultDir, Origin: FromWorkingDir}
}

// findParent returns the nearest parent with networks, if the working directory has none. The search never leaves a
// project. It never enters the directory of another user, who could make a command pay on any node.
func findParent(path []level) (_ level, isFound bool) {
	for i, l := range path {
		switch {
		case l.isForeign:
			return level{}, false
		case l.hasNetworks:
			return l, i > 0
		case l.isProject, l.isShared:
			return level{}, false
		}
	}
	return level{}, false
}

// findManifest returns the level with the posnet.yaml of the project that contains the working directory.
func findManifest(path []level) (_ level, isFound bool) {
	for i, l := range path {
		isOutside := i > 0 && (l.isForeign || l.isShared)
		if isOutside {
			break
		}
		if l.isProject {
			return l, l.hasManifest
		}
	}
	return level{}, false
}

// storedNetwork has the facts that decide whether the command of a test may use a network.
type storedNetwork struct {
	name            string
	hasChain        bool
	isStartedByTest bool
}

// isProtected reports whether a network has a chain of the developer.
func (n storedNetwork) isProtected() bool { return n.hasChain && !n.isStartedByTest }

// confine returns the scope of a command within a test, given its usual scope and the networks in that. The command
// keeps the networks that it has started, as the helpers for tests do. Otherwise it gets the network of the test.
func confine(usual Scope, stored []storedNetwork, testDir string) Scope {
	if usual.Origin == FromFlag {
		return usual
	}

	for _, n := range stored {
		if n.isStartedByTest {
			usual.own = append(usual.own, n.name)
		} else {
			usual.protected = append(usual.protected, n.name)
		}
	}

	if len(usual.own) == 0 {
		return Scope{Dir: testDir, Origin: FromTest}
	}
	return usual
}

// Hides reports whether a command must ignore a network in Dir.
func (s Scope) Hides(name string) bool {
	only, isSingle := s.Only()

	return slices.Contains(s.protected, name) || (isSingle && name != only)
}

// Only returns the network whose own directory the user has named, as with --dir .posnet/dev.
func (s Scope) Only() (name string, isSingle bool) { return s.only, s.only != "" }

// AllowsDefaultURL reports whether a command may try the default port, because nothing has named a directory.
func (s Scope) AllowsDefaultURL() bool {
	return len(s.own) == 0 && (s.Origin == FromWorkingDir || s.Origin == FromParent)
}

// Narrow returns the name with which a command may search Dir. Like the name that the user gave, it is empty if any
// network there may be chosen.
func (s Scope) Narrow(name string) (string, error) {
	if only, isSingle := s.Only(); isSingle {
		if name != "" && name != only {
			return "", fmt.Errorf("the directory is that of network %s: for network %.80q, set --dir %s", only, name, shell.Words(s.Dir))
		}
		name = only
	}

	switch {
	case s.Origin == FromTest && s.Dir == "":
		return "", errors.New("the network of this test is in a cluster: use kubectl posnet, or set --dir for a local network")
	case s.Hides(name):
		return "", protectedError(s.Dir, name)
	case name != "" || len(s.protected) == 0:
		return name, nil
	case len(s.own) == 1:
		return s.own[0], nil
	}

	return "", fmt.Errorf("tests have started several networks in %s: set --network to one of %s", s.Dir, strings.Join(s.own, ", "))
}

// CheckChange returns an error if a command must not stop, break or reset the networks.
func (s Scope) CheckChange() error {
	if s.Origin == FromTest {
		return errors.New("this command runs within posnet test, and only the steps of the test control its network: " +
			"set --dir for another network")
	}
	return nil
}

func protectedError(dir, name string) error {
	return fmt.Errorf("this command runs within posnet test, and network %s in %s was started outside of it: "+
		"name this or another directory with --dir", name, dir)
}
