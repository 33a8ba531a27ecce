// Package devsample derives the manifest of the built-in network dev from the sample dev.yaml. The built-in
// network allows data in transfers. The sample cannot, because that would change the genesis of its existing chains.
package devsample

import (
	"strings"

	"github.com/posnet/posnet/config/samples"
)

// Manifest returns the commented manifest for a new chain of the built-in network.
func Manifest() string {
	text, _ := samples.Files.ReadFile("dev.yaml") // reading an embedded file cannot fail

	return strings.Replace(string(text), "# maxDataBytes:", "maxDataBytes:", 1)
}
