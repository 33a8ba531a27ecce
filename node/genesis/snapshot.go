package genesis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/node/types"
)

// Origin identifies the state of another network.
type Origin struct {
	Snapshot string     `json:"snapshot,omitempty"` // name of the snapshot
	Name     string     `json:"name"`               // of the network
	Network  types.Hash `json:"network"`            // network id
	Height   uint64     `json:"height"`             // of the block after which the state was saved
	Hash     types.Hash `json:"hash"`               // of that block
	Time     types.Time `json:"time"`               // of that block, rounded up to a microsecond
}

// Snapshot contains the accounts of a network after a block. Another network can start with them.
// It contains no keys, votes or blocks.
type Snapshot struct {
	Origin
	Accounts []Account `json:"accounts"` // sorted, each at most once
}

// maxSnapshotAccounts keeps the genesis of a network that starts with a snapshot below maxFileBytes.
const maxSnapshotAccounts = 350_000

// CheckSize returns an error if a snapshot has more accounts than a genesis can contain.
func (s *Snapshot) CheckSize() error {
	if len(s.Accounts) > maxSnapshotAccounts {
		return fmt.Errorf("network %s has %d accounts: at most %d can be saved", s.Name, len(s.Accounts), maxSnapshotAccounts)
	}
	return nil
}

// snapshotFile is the encoding of a snapshot. The checksum detects files that are truncated or
// edited, but not forged ones: the accounts are verified when the snapshot is taken.
type snapshotFile struct {
	Snapshot
	Checksum types.Hash `json:"checksum"`
}

const snapshotDomain = "posnet/snapshot/v1"

func (s *Snapshot) checksum() types.Hash {
	data, err := json.Marshal(s)
	if err != nil {
		panic("genesis: cannot encode a snapshot: " + err.Error()) // cannot happen with these field types
	}
	return types.SumHash([]byte(snapshotDomain), data)
}

// Encode returns JSON with one line for each account.
func (s *Snapshot) Encode() []byte {
	data, err := json.Marshal(snapshotFile{*s, s.checksum()})
	if err != nil {
		panic("genesis: cannot encode a snapshot: " + err.Error())
	}
	data = bytes.ReplaceAll(data, []byte(`{"account":`), []byte("\n"+`{"account":`))
	return append(data, '\n')
}

// ParseSnapshot parses a snapshot. It fails if the snapshot is truncated or edited, or lists an
// account twice.
func ParseSnapshot(data []byte) (*Snapshot, error) {
	if jsonscan.CountItems(data) > maxSnapshotAccounts {
		return nil, fmt.Errorf("snapshot: it has more than %d accounts, which is the limit", maxSnapshotAccounts)
	}

	f := &snapshotFile{}
	if err := jsonfile.Decode(data, f); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	s := &f.Snapshot
	if f.Checksum != s.checksum() {
		return nil, fmt.Errorf("snapshot: the content does not match its checksum %s: the snapshot is damaged or was edited; save it again", f.Checksum.Short())
	}
	for i := 1; i < len(s.Accounts); i++ {
		if CompareAccounts(s.Accounts[i-1], s.Accounts[i]) >= 0 {
			return nil, fmt.Errorf("snapshot: accounts[%d]: %s is duplicated or not in order", i, s.Accounts[i].Account)
		}
	}
	return s, nil
}

// CompareAccounts orders accounts by kind, then by key or UUID.
func CompareAccounts(a, b Account) int {
	if a.Account.Kind != b.Account.Kind {
		return int(a.Account.Kind) - int(b.Account.Kind)
	}
	return bytes.Compare(a.Account.Bytes(), b.Account.Bytes())
}

// SortAccounts sorts accounts for a Snapshot.
func SortAccounts(accounts []Account) { slices.SortFunc(accounts, CompareAccounts) }
