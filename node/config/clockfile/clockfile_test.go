package clockfile

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func write(t *testing.T, dir, content string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, Name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

var corrupt = []string{``, `{}`, `[]`, `{"ahead": 5}`, `{"ahead": "0s"}`, `{"ahead": "-1h"}`, `{"ahead": "14d"}`, `{"ahead": "876001h"}`}

func TestCorruptFileDoesNotOpen(t *testing.T) {
	dir := t.TempDir()
	for _, content := range corrupt {
		write(t, dir, content)
		if o, err := Open(dir); err == nil {
			t.Errorf("%q gives the offset %v", content, o.Ahead())
		}
	}
}

func TestOffsetOnlyGrows(t *testing.T) {
	dir := t.TempDir()
	o, err := Open(dir)
	if err != nil || o.Ahead() != 0 {
		t.Fatal(o, err)
	}

	for _, content := range []string{`{"ahead": "2h"}`, `{"ahead": "1h"}`, `damaged`} {
		write(t, dir, content)
		if o.Refresh(); o.Ahead() != 2*time.Hour {
			t.Errorf("after %s, the offset is %v", content, o.Ahead())
		}
	}

	host := time.Unix(1000, 0)
	if chain := o.ChainTime(host); chain != types.TimeOf(time.Unix(8200, 0)) || !o.HostTime(chain).Equal(host) {
		t.Errorf("the chain's time is %v, which is %v at the host", chain, o.HostTime(chain))
	}
}

func TestAdd(t *testing.T) {
	if sum, err := Add(time.Hour, MaxAhead-time.Hour); err != nil || sum != MaxAhead {
		t.Errorf("got %v: %v", sum, err)
	}
	for _, advance := range []time.Duration{0, -1, MaxAhead - time.Hour + 1, math.MaxInt64} {
		if sum, err := Add(time.Hour, advance); err == nil {
			t.Errorf("%v gives %v", advance, sum)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`{"ahead": "336h0m0s"}`)
	for _, content := range corrupt {
		f.Add(content)
	}

	f.Fuzz(func(t *testing.T, content string) {
		if ahead, err := parse([]byte(content)); err == nil && (ahead <= 0 || ahead > MaxAhead) {
			t.Errorf("%v is accepted", ahead)
		}
	})
}
