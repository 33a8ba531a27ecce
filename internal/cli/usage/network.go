package usage

import (
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Network is the value of --network: a name or an id. The zero value matches every network.
// Any chain can claim a name, so only an id is a reason for trust.
type Network struct {
	Name string
	ID   types.Hash
}

// ParseNetwork parses the value of --network. No name is as long as an id.
func ParseNetwork(flag string) (Network, error) {
	if flag == "" {
		return Network{}, nil
	}
	if name := Clean(flag); types.CheckName(name) == nil {
		return Network{Name: name}, nil
	}

	var n Network
	if n.ID.UnmarshalText([]byte(CleanHex(flag))) != nil {
		return Network{}, Errorf("--network %.80q is invalid: must be a name, or an id of 64 hex digits", flag)
	}
	if n.ID.IsZero() {
		return n, Errorf("--network %q is invalid: no network has this id", flag)
	}
	return n, nil
}

// CheckSameNetwork returns an error unless an argument and --network have the same name.
func CheckSameNetwork(argument, flag string) error {
	if argument != flag {
		return Errorf("the argument names the network %.80q, and --network names %.80q: remove one", argument, flag)
	}
	return nil
}

// Check returns an error unless the network with a name and an id matches.
func (n Network) Check(name string, id types.Hash) error {
	switch {
	case n.Name != "" && n.Name != name:
		return fmt.Errorf("the network is %.80s, --network requires %s", name, n.Name)
	case !n.ID.IsZero() && n.ID != id:
		return fmt.Errorf("the network is %s, --network requires %s", id, n.ID)
	}
	return nil
}
