package admission

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// The limits of gossip count a record with data several times: see gossipWeight.
const (
	// maxGossipRecords keeps a message below 300 kB, so that it does not delay those behind it.
	maxGossipRecords = 1_000
	// maxInitialGossipRecords is the number of records that a new peer is sent. It requests
	// others when proposals contain them, or gets them from Regossip.
	maxInitialGossipRecords = 10_000
)

// ReceiveGossip queues the records that a peer sends, except for those that the node has or that
// the state does not allow. If the queue is full, they are lost, and requested when proposals contain
// them.
func (c *Controller) ReceiveGossip(from types.PublicKey, payload []byte) error {
	if c.Peers.IsGossipIgnored(from) {
		return nil
	}
	records, err := c.decodeMissing(payload)
	if err != nil {
		return err
	}
	if records = detachRecords(c.filterAllowed(records), len(payload)); len(records) > 0 {
		_ = c.queue.push(request{records: records, peer: from})
	}
	return nil
}

// decodeMissing decodes the records of a message that are not in the pool. After a reconnection or a retry
// most are, and the id of a record is the hash of its encoding.
func (c *Controller) decodeMissing(payload []byte) ([]*types.Record, error) {
	d := types.NewDecoder(payload)
	count := d.Uint32()
	if count > maxGossipRecords {
		return nil, fmt.Errorf("%d records in one message: at most %d are allowed", count, maxGossipRecords)
	}

	var records []*types.Record
	for i := range count {
		raw := d.Bytes(types.MaxRecordBytes + types.MaxDataBytes)
		if d.Err() != nil {
			break
		}
		if c.Pool.Has(types.SumHash(raw)) {
			continue
		}

		r, err := types.DecodeRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i, err)
		}
		records = append(records, r)
	}

	return records, d.Finish()
}

// filterAllowed returns the records that the state allows.
func (c *Controller) filterAllowed(records []*types.Record) []*types.Record {
	view := c.Chain.View()
	defer view.Close()
	now, out := c.now(), records[:0]
	for _, r := range records {
		if view.State().CheckRecord(r, now) == nil {
			out = append(out, r)
		}
	}
	return out
}

// addGossip adds the records of a peer to the pool one by one. Errors do not matter: if a proposal
// contains a record that is not in the pool, this node requests it.
func (c *Controller) addGossip(r request, verified []types.VerifiedRecord, errs []error) {
	if slices.ContainsFunc(errs, func(err error) bool { return err != nil }) {
		c.Peers.IgnoreGossip(r.peer)
		c.OnInvalidGossip()
		c.Logger.Warn("peer sent a record with an invalid signature, ignoring its gossip", "peer", r.peer.Short())
	}
	view := c.Chain.View()
	defer view.Close()
	now := c.now()
	for i, one := range verified {
		if errs[i] == nil && view.State().CheckRecord(one.Record(), now) == nil {
			_ = c.Pool.Add(one, now)
		}
	}
}

// Announce sends the oldest records of the pool to a new peer.
func (c *Controller) Announce(send func(records []byte)) {
	gossip(firstByWeight(c.Pool.Oldest(maxInitialGossipRecords), maxInitialGossipRecords), send)
}

// gossip encodes records as messages of limited size.
func gossip(records []*types.Record, send func(records []byte)) {
	for len(records) > 0 {
		batch := firstByWeight(records, maxGossipRecords)
		send(types.EncodeRecords(batch))
		records = records[len(batch):]
	}
}

// gossipWeight returns the size of a record in units of the largest one without data: 1 to 17.
func gossipWeight(r *types.Record) int {
	return (len(r.Raw()) + types.MaxRecordBytes - 1) / types.MaxRecordBytes
}

// firstByWeight returns the first records, with a weight of at most limit together.
func firstByWeight(records []*types.Record, limit int) []*types.Record {
	for i, r := range records {
		if limit -= gossipWeight(r); limit < 0 {
			return records[:i]
		}
	}

	return records
}

// detachRecords copies records if they are a small part of the message that they arrived in, which
// they would otherwise keep in memory.
func detachRecords(records []*types.Record, messageBytes int) []*types.Record {
	const minShare = 4 // a quarter
	size := 0
	for _, r := range records {
		size += len(r.Raw())
	}
	if size*minShare >= messageBytes {
		return records
	}
	for i, r := range records {
		if detached, err := types.DecodeRecord(bytes.Clone(r.Raw())); err == nil {
			records[i] = detached
		}
	}
	return records
}
