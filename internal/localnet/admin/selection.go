package admin

// selectNetwork returns the network that a command such as reset or stop changes. A command without a name must not
// guess among several.
func selectNetwork(name string, running []*Network) (_ *Network, isFound bool) {
	if name == "" && len(running) == 1 {
		return running[0], true
	}

	for _, n := range running {
		if n.Name == name {
			return n, true
		}
	}
	return nil, false
}

// checkSuspended returns an error if a command without a name may mean a network that does not respond.
func checkSuspended(name string, suspended []string) error {
	if name == "" && len(suspended) > 0 {
		return SilentError(suspended[0])
	}
	return nil
}
