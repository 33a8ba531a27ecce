// Package failpoint marks the steps of a commit, so that tests can crash or stop a node or make its
// disk fail at an exact point.
//
// Binaries built with the tag "failpoints" read the environment variable POSNET_FAILPOINT. Its
// value "commit-stored:3:kill" kills the process when it reaches the point "commit-stored" for the
// third time. In all other binaries, including releases, Hit is an empty function.
package failpoint

// Point is a step in the program.
type Point string

// The points, in the order of a commit.
const (
	Sign           Point = "sign"           // before storing a message to sign in the double-sign state
	SignWritten    Point = "sign-written"   // the double-sign state is written but not synced
	Signed         Point = "signed"         // the message is signed and stored but not sent
	Sent           Point = "sent"           // the message is in the send queues
	Decided        Point = "decided"        // a quorum has decided, and the block is not stored
	CommitBatch    Point = "commit-batch"   // the batch with the block is complete but not written
	CommitStored   Point = "commit-stored"  // the batch is on disk, and the store has the previous head
	Committed      Point = "committed"      // the block is the head, and its records are still in the pool
	PoolCleared    Point = "pool-cleared"   // the records are removed, and subscribers are not notified
	FileReplacing  Point = "file-replacing" // the new content of a file is in a temporary file
	FileReplaced   Point = "file-replaced"  // the temporary file is renamed, and the directory is not synced
	DataDirCreated Point = "dir-created"    // a new data directory is complete but not marked as ready
	DiskWrite      Point = "disk"           // before any change of the file system
)

// Points returns all points.
func Points() []Point {
	return []Point{
		Sign, SignWritten, Signed, Sent, Decided, CommitBatch, CommitStored, Committed, PoolCleared,
		FileReplacing, FileReplaced, DataDirCreated, DiskWrite,
	}
}

// Action is executed when the process reaches a point.
type Action string

// The actions.
const (
	Kill         Action = "kill"     // kills the process (SIGKILL)
	Stop         Action = "stop"     // stops the process (SIGSTOP) until it receives SIGCONT
	DiskFull     Action = "full"     // all later writes fail with ENOSPC
	DiskReadOnly Action = "readonly" // all later writes fail with EROFS
)

// EnvVar is the environment variable with the trigger, point:hit:action.
const EnvVar = "POSNET_FAILPOINT"
