package nettest

import "fmt"

// setting is a field of a network's spec. A test compares these defaults with those of the schema.
type setting struct {
	path      string
	byDefault int64
}

var (
	blockReward     = setting{"ledger.blockReward", 1}
	epochBlocks     = setting{"staking.epochBlocks", 20}
	unbondingBlocks = setting{"staking.unbondingBlocks", 200}
	doubleSignSlash = setting{"staking.doubleSign.slashPercent", 5}
	downtimeSlash   = setting{"staking.downtime.slashPercent", 0}
	windowBlocks    = setting{"staking.downtime.windowBlocks", 100}
	minSigned       = setting{"staking.downtime.minSignedPercent", 50}
	jailBlocks      = setting{"staking.downtime.jailBlocks", 60}
)

// is returns a clause such as "staking.epochBlocks is 20 (the default)".
func (s setting) is(value int64) string {
	text := fmt.Sprintf("%s is %d", s.path, value)
	if value == s.byDefault {
		text += " (the default)"
	}
	return text
}
