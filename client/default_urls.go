package client

import (
	"os"
	"slices"
	"strings"
)

// DefaultURLs returns the nodes for Connect that posnet up and posnet test give to their command: those in POSNET_URLS,
// or else POSNET_URL, or else DefaultURL. The list begins with POSNET_URL. If that is not in POSNET_URLS, the user has
// overridden it, and it is the only node.
func DefaultURLs() []string {
	preferred := os.Getenv("POSNET_URL")
	all := strings.FieldsFunc(os.Getenv("POSNET_URLS"), func(r rune) bool { return r == ',' })

	switch i := slices.Index(all, preferred); {
	case i >= 0:
		return slices.Concat(all[i:], all[:i])
	case preferred != "":
		return []string{preferred}
	case len(all) > 0:
		return all
	}

	return []string{DefaultURL}
}
