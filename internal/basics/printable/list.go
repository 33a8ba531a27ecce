package printable

import (
	"fmt"
	"strings"
)

// List joins the first items, up to a limit, and counts the others. For example: "a, b, and 3 more".
func List(items []string, separator string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, separator)
	}

	return fmt.Sprintf("%s%sand %d more", strings.Join(items[:limit], separator), separator, len(items)-limit)
}
