package requirements

import (
	"fmt"
	"slices"
)

// table returns the requirements in the order of the dialogue. A check continues with the records of those it needs.
func table(d *driver) []requirement {
	operations := &operationChecks{driver: d}
	builder := &builderChecks{driver: d, operations: operations}
	payments := &paymentChecks{driver: d, builder: builder}

	return slices.Concat(operations.table(), builder.table(), payments.table())
}

func (c *operationChecks) table() []requirement {
	return []requirement{{
		name: "connect", check: c.client.Connect,
		description: "The server accepts a websocket.",
		hint:        "Start the server, and compare its port and path with the URL.",
	}, {
		name: "pool", needs: []string{"connect"}, check: c.checkPool,
		description: "pool returns a list of records.",
		hint:        `Respond like {"status":200,"error":"OK","response":{"pool":[]}}.`,
	}, {
		name: "blocks", needs: []string{"pool"}, check: c.ledger.skipEarlierBlocks,
		description: "blocks returns a list of blocks.",
		hint:        `Respond like {"status":200,"error":"OK","response":{"blocks":[]}}. "args" is optional.`,
	}, {
		name: "merge", needs: []string{"pool"}, check: c.checkMerge,
		description: "merge accepts a record.",
		hint:        `Respond with {"status":202,"error":"Accepted"}. The account of zeros needs no balance.`,
	}, {
		name: "pooled", needs: []string{"merge", "blocks"}, check: c.checkPooled,
		description: "A merged record waits in the pool.",
		hint:        "Keep the record in the pool until a block is due. Use one pool for all connections.",
	}, {
		name: "fields", needs: []string{"pooled"}, check: c.checkFields,
		description: "A waiting record also shows t and prev_hash.",
		hint:        `Keep sender, receiver and amount. Add the time of arrival as "t", and "prev_hash": null.`,
	}, {
		name: "error", needs: []string{"merge"}, check: c.checkError,
		description: "merge without args gets status 500.",
		hint:        `If "args" or its "pool" is missing, respond with status 500, and explain that in "error".`,
	}}
}

func (c *builderChecks) table() []requirement {
	due := "Three records start the builder."
	notDue := "Two records keep waiting."
	alsoDue := "Four records at once start the builder, too."
	ruleHint := "Build a block if, and only if, the pool holds at least three records. For the homework, add --span."
	if span := c.options.Span; span > 0 {
		due = fmt.Sprintf("Records %v apart start the builder.", span)
		notDue = "Records closer together keep waiting."
		alsoDue = "A record in between does not restart the span."
		ruleHint = fmt.Sprintf("Build a block if t of the newest record minus t of the oldest is at least %v. "+
			"The number of records and the current time do not matter.", span)
	}

	return []requirement{{
		name: "build", needs: []string{"pooled"}, check: c.checkBuild,
		description: due,
		hint:        ruleHint,
	}, {
		name: "mint", needs: []string{"build"}, check: c.checkMint,
		description: "The account of zeros can always pay.",
		hint:        "Skip the balance check for zeros. Append the block to the chain, with its own copy of the list.",
	}, {
		name: "clear", needs: []string{"mint"}, check: c.checkClear,
		description: "The builder empties the pool.",
		hint:        "Empty the pool when you build a block. Do not remove from a list while you loop over it.",
	}, {
		name: "batch", needs: []string{"clear"}, check: c.checkBatch,
		description: "merge accepts several records at once.",
		hint:        `"pool" in "args" is a list: add each of its records.`,
	}, {
		name: "wait", needs: []string{"batch"}, check: c.checkWait,
		description: notDue,
		hint:        ruleHint,
	}, {
		name: "pack", needs: []string{"wait"}, check: c.checkPack,
		description: "One block takes the whole pool.",
		hint:        "Put each record of the pool into the same block, once.",
	}, {
		name: "trigger", needs: []string{"batch"}, check: c.checkTrigger,
		description: alsoDue,
		hint:        ruleHint,
	}, {
		name: "items", needs: []string{"mint", "fields"}, check: c.checkItems,
		description: "The items of a block keep all five fields.",
		hint:        "Each item needs sender, receiver, amount, t and prev_hash. Keep all earlier blocks.",
	}, {
		name: "hash", needs: []string{"items", "batch"}, check: c.checkHash,
		description: "The builder fills in prev_hash.",
		hint:        "Set prev_hash to a hash of the previous record. Any hash function will do.",
	}, {
		name: "start", needs: []string{"items"}, check: c.checkStart,
		description: "blocks skips as many blocks as start says.",
		hint:        "List the oldest block first, and count from 0. In Python, that is chain[start:].",
	}}
}

func (c *paymentChecks) table() []requirement {
	return []requirement{{
		name: "pay", needs: []string{"trigger"}, check: c.checkPay,
		description: "A sender can pay up to its whole balance.",
		hint:        "Keep a record if its amount is less than or equal to its sender's balance over all blocks.",
	}, {
		name: "overdraft", needs: []string{"pay"}, check: c.checkOverdraft,
		description: "A record that its sender cannot pay is dropped.",
		hint:        "Leave such a record out of the block and the pool, but pack the others. A new account has 0.",
	}, {
		name: "balance", needs: []string{"overdraft"}, check: c.checkBalance,
		description: "A payment changes both balances.",
		hint:        "A balance is all that an account has received, minus all that it has sent, over all blocks.",
	}, {
		name: "extra", needs: []string{"balance"}, check: c.checkDoubleSpend, isExtra: true,
		description: "Optional: one block cannot spend tokens twice.",
		hint:        "Also subtract the records that are already in the new block from the balance.",
	}}
}
