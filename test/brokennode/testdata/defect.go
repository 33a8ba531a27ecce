// Package defect exists only in the overlay of the broken node.
package defect

import (
	"fmt"
	"os"
	"sync"
)

var (
	selected = os.Getenv("POSNET_DEFECT")
	report   = sync.OnceFunc(func() { fmt.Fprintf(os.Stderr, "defect %s takes effect\n", selected) })
)

// Applies reports whether a defect is selected. It is called only where the defect changes what the node does.
func Applies(name string) bool {
	if name == selected {
		report()
	}
	return name == selected
}
