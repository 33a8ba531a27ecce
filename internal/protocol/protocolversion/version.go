// Package protocolversion names the protocol versions that this program implements. It is internal because the value
// of a public constant must not change between releases.
package protocolversion

// Newest is the newest version of the rules that this program implements. It implements all earlier ones too. Rules get
// a new version if nodes with the old ones could disagree about a block.
const Newest = 3
