package state

// These are the names of the files in a network's directory that several packages use.

const (
	MarkerFile     = "posnet.txt"
	LockFile       = "network.lock"
	ControlFile    = "control.json" // the address for the commands of a running network
	GenesisFile    = "genesis.json"
	ManifestFile   = "manifest.json"
	StakesFile     = "stakes.json"
	StartFile      = "start.json"
	RetentionFile  = "retention.json"
	NetworkLogFile = "network.log"
	NodeLogFile    = "node.log"    // in the directory of a validator
	NodeKeysFile   = "keys.json"   // likewise
	NodeConfigFile = "config.json" // likewise

	// CheckpointsDir is a directory. The dot keeps it apart from those of validators.
	CheckpointsDir = "checkpoints.d"

	// RotatedSuffix is the suffix of the older part of a log.
	RotatedSuffix = ".1"
)
