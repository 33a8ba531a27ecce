package requirements

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// The names of the requirements. The first four are also those of the operations.
const (
	connect   = "connect"
	pool      = "pool"
	blocks    = "blocks"
	merge     = "merge"
	pooled    = "pooled"
	fields    = "fields"
	missing   = "error"
	build     = "build"
	mint      = "mint"
	emptied   = "clear"
	batch     = "batch"
	wait      = "wait"
	pack      = "pack"
	trigger   = "trigger"
	items     = "items"
	hash      = "hash"
	start     = "start"
	pay       = "pay"
	overdraft = "overdraft"
	balance   = "balance"
	extra     = "extra"
)

type requirement struct {
	name              string
	description, hint phrase.Text

	// follows lists the requirements whose mistakes can look like a mistake in this one, the most basic first. For
	// example, a server that never empties its pool also packs a record twice. The relation has no cycle.
	follows []string
}

// table returns the requirements in the order in which students should work on them.
func table(span time.Duration) []requirement {
	return slices.Concat(operationRequirements(), builderRequirements(span), paymentRequirements())
}

func operationRequirements() []requirement {
	return []requirement{{
		name:        connect,
		description: phrase.Of("The server accepts a websocket."),
		hint:        phrase.Of("Start the server, and compare its port and path with the URL."),
	}, {
		name:        pool,
		description: phrase.Of("pool returns a list of records."),
		hint:        phrase.Of(`Respond like {"status":200,"error":"OK","response":{"pool":[]}}.`),
	}, {
		name:        blocks,
		description: phrase.Of("blocks returns a list of blocks."),
		hint:        phrase.Of(`Respond like {"status":200,"error":"OK","response":{"blocks":[]}}. "args" is optional.`),
	}, {
		name:        merge,
		description: phrase.Of("merge accepts a record."),
		hint:        phrase.Of(`Respond with {"status":202,"error":"Accepted"}. The account of zeros needs no balance.`),
	}, {
		name: pooled, follows: []string{pool},
		description: phrase.Of("A merged record waits in the pool."),
		hint:        phrase.Of("Keep each record in the pool until a block is due, even if it equals another one."),
	}, {
		name:        fields,
		description: phrase.Of("A waiting record also shows t and prev_hash."),
		hint:        phrase.Of(`Keep sender, receiver and amount. Add the time of arrival as "t", and "prev_hash": null.`),
	}, {
		name:        missing,
		description: phrase.Of("merge without args gets status 500."),
		hint:        phrase.Of(`If "args" or its "pool" is missing, respond with status 500, and explain that in "error".`),
	}}
}

func builderRequirements(span time.Duration) []requirement {
	due := phrase.Of("Three records start the builder.")
	notDue := phrase.Of("Two records keep waiting.")
	alsoDue := phrase.Of("Four records at once start the builder, too.")
	ruleHint := phrase.Of("Build a block if, and only if, the pool holds at least three records. For the homework, add --span.")
	if span > 0 {
		due = phrase.Of("Records %v apart start the builder.", span)
		notDue = phrase.Of("Records less than %v apart keep waiting.", span)
		alsoDue = phrase.Of("A record in between does not restart the span.")
		ruleHint = phrase.Of("Build a block if t of the newest record minus t of the oldest is at least %v. "+
			"The number of records and the current time do not matter.", span)
	}

	return []requirement{{
		name: build, follows: []string{pooled},
		description: due,
		hint:        ruleHint,
	}, {
		name: mint, follows: []string{blocks, pooled, build},
		description: phrase.Of("The account of zeros can always pay."),
		hint:        phrase.Of("Skip the balance check for zeros. Append the block to the chain, with its own copy of the list."),
	}, {
		name: emptied, follows: []string{build, mint},
		description: phrase.Of("The builder empties the pool."),
		hint:        phrase.Of("Move all records out of the pool when you build a block. Do not remove from a list while you loop over it."),
	}, {
		name: batch, follows: []string{pooled},
		description: phrase.Of("merge accepts several records at once."),
		hint:        phrase.Of(`"pool" in "args" is a list: add each of its records.`),
	}, {
		name: wait, follows: []string{pooled, emptied},
		description: notDue,
		hint:        ruleHint,
	}, {
		name: pack, follows: []string{pooled, build, mint, emptied, batch, items, start},
		description: phrase.Of("One block takes the whole pool."),
		hint:        phrase.Of("Put each record of the pool into the same block, once."),
	}, {
		name: trigger, follows: []string{pooled, build, emptied, batch, wait, pack, overdraft},
		description: alsoDue,
		hint:        ruleHint,
	}, {
		name: items, follows: []string{fields, mint, emptied},
		description: phrase.Of("The items of a block keep all five fields."),
		hint:        phrase.Of("Each item needs sender, receiver, amount, t and prev_hash. Keep all earlier blocks unchanged."),
	}, {
		name: hash, follows: []string{fields, emptied, items, pack},
		description: phrase.Of("The builder fills in prev_hash."),
		hint:        phrase.Of("Set prev_hash to a hash of the previous record. Any hash function will do."),
	}, {
		name: start, follows: []string{items},
		description: phrase.Of("blocks skips as many blocks as start says."),
		hint:        phrase.Of("List the oldest block first, and count from 0. In Python, that is chain[start:]."),
	}}
}

func paymentRequirements() []requirement {
	builder := []string{pooled, build, mint, emptied, wait, items, pack}

	return []requirement{{
		name: pay, follows: builder,
		description: phrase.Of("A sender can pay up to its whole balance."),
		hint:        phrase.Of("Keep a record if its amount is less than or equal to its sender's balance over all blocks."),
	}, {
		name: overdraft, follows: slices.Concat(builder, []string{pay}),
		description: phrase.Of("A record that its sender cannot pay is dropped."),
		hint:        phrase.Of("Leave such a record out of the block and the pool, but pack the others. A new account has 0."),
	}, {
		name: balance, follows: slices.Concat(builder, []string{pay, overdraft}),
		description: phrase.Of("A payment changes both balances."),
		hint:        phrase.Of("A balance is all that an account has received, minus all that it has sent, over all blocks."),
	}, {
		name: extra, follows: slices.Concat(builder, []string{pay, overdraft, balance}),
		description: phrase.Of("Optional: one block cannot spend tokens twice."),
		hint:        phrase.Of("Also subtract the records that are already in the new block from the balance."),
	}}
}
