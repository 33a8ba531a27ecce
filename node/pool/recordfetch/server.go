package recordfetch

import (
	"fmt"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// Server sends records to peers. All fields are required.
type Server struct {
	Pool  *pool.Pool
	Links p2p.Sender
	Line  *congestion.Line
	// Enqueue calls a function later on the goroutine that owns the chain.
	Enqueue func(func())
	// BlockRecords returns the records of a proposed or recent block, or nil. It is called on
	// the goroutine that owns the chain.
	BlockRecords func(block types.Hash) []*types.Record
}

// HandleRequest sends a peer the records it requests, as far as the node has them.
func (s *Server) HandleRequest(from types.PublicKey, payload []byte) error {
	r, err := decodeRequest(payload)
	if err != nil {
		return err
	}
	if s.Line.IsClogged(from) { // the peer asks again, unless the backlog has its records
		return nil
	}

	found, missing := s.Pool.Collect(r.ids)
	records := make([]*types.Record, 0, len(found))
	for _, one := range found {
		if one.Record() != nil {
			records = append(records, one.Record())
		}
	}
	if len(missing) == 0 {
		s.respond(from, r.block, records)
		return nil
	}
	s.Enqueue(func() {
		requested := make(map[types.Hash]bool, len(missing))
		for _, id := range missing {
			requested[id] = true
		}
		for _, one := range s.BlockRecords(r.block) {
			if requested[one.ID()] {
				records = append(records, one)
			}
		}
		s.respond(from, r.block, records)
	})
	return nil
}

// respond sends as many records as a block may contain.
func (s *Server) respond(to types.PublicKey, block types.Hash, records []*types.Record) {
	bytes, count := 0, 0
	for _, r := range records[:min(len(records), types.MaxBlockRecords)] {
		if bytes += len(r.Raw()); bytes > types.MaxBlockBytes {
			break
		}
		count++
	}
	s.Links.Send(to, p2p.KindRecordsResponse, encodeResponse(block, records[:count]))
}

// request asks for records of a block.
type request struct {
	block types.Hash
	ids   []types.Hash
}

func (r *request) encode() []byte {
	e := types.NewEncoder("", 36+32*len(r.ids))
	e.Fixed(r.block[:])
	e.Uint32(uint32(len(r.ids)))
	for i := range r.ids {
		e.Fixed(r.ids[i][:])
	}
	return e.Data()
}

func decodeRequest(raw []byte) (request, error) {
	d := types.NewDecoder(raw)
	var r request
	d.Fixed(r.block[:])
	r.ids = make([]types.Hash, d.Count(32, types.MaxBlockRecords))
	for i := range r.ids {
		d.Fixed(r.ids[i][:])
	}
	return r, d.Finish()
}

func encodeResponse(block types.Hash, records []*types.Record) []byte {
	list := types.EncodeRecords(records)
	e := types.NewEncoder("", len(block)+len(list))
	e.Fixed(block[:])
	e.Fixed(list)
	return e.Data()
}

// splitResponse returns the block that a response is for, and the encoded records.
func splitResponse(raw []byte) (block types.Hash, records []byte, err error) {
	if len(raw) < len(block) {
		return block, nil, fmt.Errorf("a response of %d bytes: it must start with the hash of a block", len(raw))
	}
	copy(block[:], raw)
	return block, raw[len(block):], nil
}
