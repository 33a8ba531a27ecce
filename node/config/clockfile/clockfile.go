// Package clockfile is the file that says how far the time of a chain is ahead of the clock of its host.
// posnet mine --advance writes it next to the genesis, so that all nodes of a laptop read the same one.
//
// A node then has two kinds of time. The chain's time has the offset: it goes into blocks and records, and is compared
// with their times. All else stays on the host's clock, so that no timeout, stall or age of a waiting record jumps.
package clockfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/internal/basics/jsonfile"
)

// Name is that of the file.
const Name = "clock.json"

// MaxAhead limits the offset to 100 years. In the year 2242, times in JSON lose their microseconds.
const MaxAhead = 100 * 365 * 24 * time.Hour

// maxBytes limits the file, which has about 30 bytes.
const maxBytes = 1 << 10

// Content is the JSON of the file.
type Content struct {
	Ahead string `json:"ahead"` // such as "336h0m0s"
}

// Read returns the offset of the network in a directory. Without the file, it is 0.
func Read(dir string) (time.Duration, error) {
	path := filepath.Join(dir, Name)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}

	var ahead time.Duration
	data, err := jsonfile.Read(path, maxBytes)
	if err == nil {
		ahead, err = parse(data)
	}
	if err != nil {
		return 0, fmt.Errorf(`%s is corrupt (%w): write the sum of all advances into it, as in {"ahead": "336h"}, or reset the network`,
			path, err)
	}

	return ahead, nil
}

func parse(data []byte) (time.Duration, error) {
	var c Content
	if err := jsonfile.Decode(data, &c); err != nil {
		return 0, err
	}

	ahead, err := time.ParseDuration(c.Ahead)
	if err != nil || ahead <= 0 || ahead > MaxAhead {
		return 0, fmt.Errorf(`"ahead" is %.40q: it must be a positive duration of at most 100 years`, c.Ahead)
	}
	return ahead, nil
}

// Add returns the offset after an advance, or an error if that is not allowed.
func Add(ahead, advance time.Duration) (time.Duration, error) {
	switch {
	case advance <= 0:
		return 0, fmt.Errorf("cannot advance the time by %v: the duration must be positive; to go back, revert to a checkpoint", advance)
	case advance > MaxAhead-ahead:
		return 0, fmt.Errorf("cannot advance the time by %v: a chain can be at most 100 years ahead, which leaves %v",
			advance, MaxAhead-ahead)
	}
	return ahead + advance, nil
}
