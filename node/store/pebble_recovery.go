package store

import (
	"regexp"
	"slices"

	"github.com/posnet/posnet/node/store/diskspace"
)

// recoveryBytes is the space that suffices to flush the logs when a database is opened.
const recoveryBytes = 4 * diskspace.MaxUnit

// dataFileName matches the names of Pebble's logs and tables.
var dataFileName = regexp.MustCompile(`^\d{6,}\.(log|sst)$`)

// lacksSpaceForRecovery reports whether a volume is known to be too full to open a database.
func lacksSpaceForRecovery(v diskspace.Volume) bool { return v.Size > 0 && v.Free < recoveryBytes }

// isObsolete reports whether a file of a database may be deleted: it is a log or a table, and is not live.
func isObsolete(name string, live []string) bool {
	return dataFileName.MatchString(name) && !slices.Contains(live, name)
}
