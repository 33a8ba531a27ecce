// Package layout names the files of a network's directory that several packages use. Package
// devnet/state describes the whole directory.
package layout

const (
	Marker     = "posnet.txt"
	Lock       = "network.lock"
	Control    = "control.json"
	Genesis    = "genesis.json"
	Manifest   = "manifest.json"
	Stakes     = "stakes.json"
	Start      = "start.json"
	Retention  = "retention.json"
	NetworkLog = "network.log"
	NodeLog    = "node.log"    // in the directory of a validator
	NodeKeys   = "keys.json"   // likewise
	NodeConfig = "config.json" // likewise

	// Checkpoints is a directory. The dot keeps it apart from those of validators.
	Checkpoints = "checkpoints.d"

	// RotatedSuffix is the suffix of the older part of a log.
	RotatedSuffix = ".1"
)
