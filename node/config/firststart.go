package config

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// FirstStartFile is the name of the optional file with a FirstStart. It is in the directory of the
// peers file, or else of the configuration file. It is a separate file because it changes while the
// node runs, and because nodes reject fields that they do not know.
const FirstStartFile = "first-start.json"

// FirstStart lists the signing keys that have never signed on this network. A node cannot know that:
// its data directory is also empty after the loss of a disk. Remove a key once its node votes.
type FirstStart struct {
	Keys []types.PublicKey `json:"keys,omitempty"`
}

// Encode returns indented JSON.
func (s FirstStart) Encode() []byte { return encode(s) }

// IsFirstStart reads the FirstStartFile and reports whether it lists a key. A missing file lists none.
func (f *File) IsFirstStart(key types.PublicKey) (bool, error) {
	list, err := readOptional[FirstStart](f, FirstStartFile, "first start")
	if err != nil {
		return false, err
	}
	return slices.Contains(list.Keys, key), nil
}
