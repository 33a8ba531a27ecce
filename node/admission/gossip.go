package admission

import (
	"bytes"
	"fmt"
	"slices"
	"time"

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

// ReceiveGossip queues the records that a peer sends, except for those that the node has. If the queue is full,
// they are lost, and requested when proposals contain them.
func (c *Controller) ReceiveGossip(from types.PublicKey, payload []byte) error {
	if c.Peers.IsGossipIgnored(from) {
		return nil
	}
	records, err := c.decodeMissing(payload)
	if err != nil {
		return err
	}
	if records = detachRecords(records, len(payload)); len(records) > 0 {
		_ = c.queue.push(request{records: records, peer: from, messageBytes: len(payload)})
	}
	return nil
}

// decodeMissing decodes the records of a message that are not in the pool. It skips system records, which never
// enter a pool, and whose size the queue does not count.
func (c *Controller) decodeMissing(payload []byte) ([]*types.Record, error) {
	d := types.NewDecoder(payload)
	count := d.Uint32()
	if count > maxGossipRecords {
		return nil, fmt.Errorf("%d records in one message: at most %d are allowed", count, maxGossipRecords)
	}

	records := make([]*types.Record, 0, count)
	for i := range count {
		raw := d.Bytes(types.MaxRecordBytes + types.MaxDataBytes)
		if d.Err() != nil {
			break
		}

		r, err := types.DecodeRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i, err)
		}
		if !r.IsSystem() && !c.Pool.Has(r.ID()) {
			records = append(records, r)
		}
	}

	return records, d.Finish()
}

// filterGossip removes the records of peers that the state does not allow. Directly before their verification,
// that includes those that were committed while they waited.
func (c *Controller) filterGossip(requests []request) {
	view := c.Chain.View()
	defer view.Close()

	now := c.now()
	for i, r := range requests {
		if r.result != nil {
			continue
		}

		allowed := slices.DeleteFunc(r.records, func(record *types.Record) bool {
			return view.State().CheckRecord(record, now) != nil
		})
		requests[i].records = detachRecords(allowed, r.messageBytes)
	}
}

// addGossip adds the records of a peer to the pool one by one. Errors do not matter: if a proposal
// contains a record that is not in the pool, this node requests it.
func (c *Controller) addGossip(r request, verified []types.VerifiedRecord, errs []error) {
	if hasError(errs) {
		c.Peers.IgnoreGossip(r.peer)
		c.OnInvalidGossip()
		c.Logger.Warn("peer sent a record with an invalid signature, ignoring its gossip", "peer", r.peer.Short())
	}
	view := c.Chain.View()
	defer view.Close()
	now := c.now()
	for i, one := range verified {
		if errs[i] != nil {
			continue
		}

		// A block may have come meanwhile. The pool knows its nonces, but not its unsigned records.
		_, signed := one.Record().Signer(view.State().Authority())
		if signed || view.State().CheckRecord(one.Record(), now) == nil {
			_ = c.Pool.Add(one, now)
		}
	}
}

// CombineGossip states for how long no proposer needs new records. Under load, those of clients then wait briefly for
// others before they go to the peers. Each call replaces the last one.
func (c *Controller) CombineGossip(slack time.Duration) { c.outbox.setSlack(slack) }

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
