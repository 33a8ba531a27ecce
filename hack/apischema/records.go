package main

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

// addRecords adds Item, which is a record of any type. types.Record has the fields of all types and its own JSON
// encoding, so reflection cannot describe it.
func (c *components) addRecords() {
	count := operations.Count
	positive := operations.Positive

	sender := required("sender", ref("Account"), "")
	validator := required("validator", ref("PublicKey"), "")
	session := required("session", ref("PublicKey"), "The key of a guest.")
	bpm := required("bpm", count, "A reading.")

	c.add("Item", &schema{Description: "A record. `posnet manual protocol` specifies how to sign it.", OneOf: []*schema{
		c.record(types.Transfer, sender,
			required("receiver", ref("Account"), ""),
			required("amount", count, "Tokens. 0 needs data."),
			optional("data", ref("Hex"), "At most params.maxDataBytes bytes. The sender must have a key.")),
		c.record(types.Reading, required("author", ref("Account"), ""), bpm),
		c.record(types.StakeChange, validator,
			required("vrfKey", ref("PublicKey"), ""),
			required("name", c.of(""), ""),
			required("stake", count, "0 removes the validator."),
			optional("commissionPercent", integer(0, 100), ""),
			flag("maintenance", "Absences of the validator do not count.")),
		c.record(types.Entry, session, validator, required("balance", positive, "The weight in the draw."), bpm),
		c.record(types.Leave, session),
		c.record(types.Delegate, sender, validator, required("amount", positive, "Tokens.")),
		c.record(types.Undelegate, sender, validator,
			optional("amount", positive, "Tokens. Required without all."),
			flag("all", "The whole delegation.")),
		c.record(types.Unjail, validator),
		c.record(types.Equivocation, required("doubleSign", c.of(types.DoubleSign{}), "")),
		c.record(types.Signers,
			required("height", count, "Of the parent."),
			required("certificate", orNull(c.of(types.Certificate{})), "Null if the block does not count for uptime."),
			optional("excused", &schema{Type: "array", Items: ref("PublicKey")},
				"Validators without a signature that do not count as absent. Needs protocol version 3.")),
	}})
}

func (c *components) record(t types.RecordType, body ...operations.Field) *schema {
	kind := required("type", enum(t.String()), "")
	kind.Required = t != types.Transfer

	common := []operations.Field{
		optional("t", &schema{AnyOf: []*schema{ref("Time"), ref("ExactTime")}}, "Required in signed records."),
		optional("nonce", operations.Count, "Required in signed records."),
		optional("signature", ref("Signature"), "Required in signed records."),
		optional("prev_hash", orNull(ref("Hash")), "In responses: the id of the previous record of the block."),
		optional("id", ref("Hash"), "In responses, with the argument ids."),
		optional("time", ref("ExactTime"), "In responses, with the argument times: t as a string."),
	}

	return c.add(title(t.String())+"Item", c.closedObjectOf(slices.Concat([]operations.Field{kind}, body, common)...))
}
