package nodestatus

// PenaltyRemedy tells how to replace a validator that is banned, or whose pool is slashed to zero.
const PenaltyRemedy = "remove it from spec.validators, which returns its delegations, and add one with another name. " +
	"If it is a replica, list the other replicas by their names"
