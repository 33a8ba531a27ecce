package endpoint

import "slices"

// This file decides whether a command has found another network than the user means. Such a command fails before it sends
// or changes anything. The file reads no files and no variables, and asks no node: project.go and environment.go do.

// fallback has the facts about the network at the default port, which a command uses if it has found no other.
type fallback struct {
	stored     []string // the names of the project's networks
	isOwn      bool     // it has the id of one of them: it runs in a container, for example
	wantedName string   // the value of --network, if that is a name
}

// isOtherProject reports whether a command in a project must not use the network.
//
// With the name of another network, the user asks for that one. The name of one of the project's networks is no such
// request, because many projects have a network dev.
func (f fallback) isOtherProject() bool {
	namesOther := f.wantedName != "" && !slices.Contains(f.stored, f.wantedName)

	return !f.isOwn && !namesOther
}

// variableMatch has the facts that connect POSNET_URL or POSNET_URLS with the network that a command has found.
type variableMatch struct {
	responds bool // a node of the variable does
	hasID    bool // that node has the id of the network

	// hasLastAddress is true if the network is stopped, and the variable has an address at which it last ran.
	hasLastAddress bool
}

// isOtherNetwork reports whether the variable may name another network. A node that does not respond proves nothing.
func (m variableMatch) isOtherNetwork() bool {
	if m.responds {
		return !m.hasID
	}
	return !m.hasLastAddress
}
