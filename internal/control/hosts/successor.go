package hosts

// Successor says whether another host can run the pod of a validator, with an empty volume.
type Successor struct {
	Fits                    bool
	FitsWithDesiredTemplate bool // as after an edit that selects a new pool of hosts

	// These explain why it does not fit.
	Obstacle, Remedy string
}
