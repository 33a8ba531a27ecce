package peers

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// Status is what a node reports about its chain, every one to four seconds and to each new peer.
type Status struct {
	Height   uint64     // of the newest block on disk
	Hash     types.Hash // of that block; sent only with VotingUnknown
	Earliest uint64     // height of the earliest block that is not pruned
	Snapshot uint64     // height of the newest snapshot that the node serves, 0 for none
	Voting   Voting
}

// Voting is whether double-sign protection lets a node vote. If so, it has not signed far above its newest block.
type Voting uint8

// The values of Voting.
const (
	VotingUnknown   Voting = iota // the peer has sent no status, or one without a voting tag
	VotingSuspended               // the node may have lost blocks and votes
	VotingAllowed
)

// votingTags are sent in place of Status.Hash, which no node reads. A status has a fixed length: peers reject a longer one.
var votingTags = [...]types.Hash{
	VotingSuspended: types.SumHash([]byte("posnet/status/suspended/v1")),
	VotingAllowed:   types.SumHash([]byte("posnet/status/voting/v1")),
}

// Encode returns the bytes that DecodeStatus reads.
func (s *Status) Encode() []byte {
	hash := s.Hash
	if s.Voting != VotingUnknown {
		hash = votingTags[s.Voting]
	}

	e := types.NewEncoder("", 56)
	e.Uint64(s.Height)
	e.Fixed(hash[:])
	e.Uint64(s.Earliest)
	e.Uint64(s.Snapshot)
	return e.Data()
}

// DecodeStatus reads a status that fills raw.
func DecodeStatus(raw []byte) (Status, error) {
	d := types.NewDecoder(raw)
	s := Status{Height: d.Uint64()}
	d.Fixed(s.Hash[:])
	s.Earliest, s.Snapshot = d.Uint64(), d.Uint64()
	if err := d.Finish(); err != nil {
		return s, err
	}

	if i := slices.Index(votingTags[:], s.Hash); i >= 0 {
		s.Voting, s.Hash = Voting(i), types.Hash{}
	}
	return s, types.CheckHeight(max(s.Height, s.Earliest, s.Snapshot))
}

// maxVersionBytes limits the version that a peer reports.
const maxVersionBytes = 64

// NodeInfo is what a node reports about itself, for people who look at the network.
// Nothing else depends on it.
type NodeInfo struct {
	Version   string
	Connected []types.PublicKey // the validators it is connected to
}

// Encode returns the bytes that DecodeNodeInfo reads.
func (i *NodeInfo) Encode() []byte {
	version := i.Version[:min(len(i.Version), maxVersionBytes)]
	e := types.NewEncoder("", 8+len(version)+32*len(i.Connected))
	e.Bytes([]byte(version))
	e.Uint32(uint32(len(i.Connected)))
	for _, key := range i.Connected {
		e.Fixed(key[:])
	}
	return e.Data()
}

// DecodeNodeInfo reads a report that fills raw.
func DecodeNodeInfo(raw []byte) (NodeInfo, error) {
	d := types.NewDecoder(raw)
	i := NodeInfo{Version: string(d.Bytes(maxVersionBytes))}
	i.Connected = make([]types.PublicKey, d.Count(32, types.MaxValidators))
	for n := range i.Connected {
		d.Fixed(i.Connected[n][:])
	}
	return i, d.Finish()
}
