package nodestatus

// OtherChain is in the error with which a node exits if a quorum has decided a block on another parent than its head.
const OtherChain = "the chain has forked, and the peers of this node have another one"
