package genesis

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

func exampleSnapshot(t testing.TB) *Snapshot {
	s := &Snapshot{
		Origin:   Origin{Name: "alpha", Network: types.SumHash([]byte("alpha")), Height: 7, Hash: types.SumHash([]byte("block")), Time: 1_700_000_000_500_000_000},
		Accounts: append(example(t).Accounts, Account{Account: types.KeyedAccount(key(5)), Nonce: 3}),
	}
	SortAccounts(s.Accounts)
	return s
}

func TestSnapshotRoundTrip(t *testing.T) {
	s := exampleSnapshot(t)
	got, err := ParseSnapshot(s.Encode())
	if err != nil || !reflect.DeepEqual(got, s) {
		t.Errorf("decoded as %+v, %v", got, err)
	}
	if lines := bytes.Count(s.Encode(), []byte("\n")); lines != 1+len(s.Accounts) {
		t.Errorf("%d lines for %d accounts", lines, len(s.Accounts))
	}
}

func TestInvalidSnapshots(t *testing.T) {
	s := exampleSnapshot(t)
	text := string(s.Encode())
	twice := exampleSnapshot(t)
	twice.Accounts = append(twice.Accounts, twice.Accounts[len(twice.Accounts)-1])
	for name, c := range map[string]struct{ text, want string }{
		"truncated":        {text[:len(text)/2], "invalid JSON"},
		"edited":           {strings.Replace(text, `"balance":5`, `"balance":500`, 1), "does not match its checksum"},
		"a line lost":      {strings.Join(append(strings.Split(text, "\n")[:1], strings.Split(text, "\n")[2:]...), "\n"), "does not match its checksum"},
		"an account twice": {string(twice.Encode()), "is duplicated"},
		"empty":            {"", "must contain one JSON object"},
	} {
		if _, err := ParseSnapshot([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want …%s…", name, err, c.want)
		}
	}
}

// The genesis of a network that starts with the largest snapshot can be read.
func TestSnapshotSize(t *testing.T) {
	s := &Snapshot{Accounts: make([]Account, maxSnapshotAccounts)}
	if err := s.CheckSize(); err != nil {
		t.Error(err)
	}
	s.Accounts = append(s.Accounts, Account{})
	if err := s.CheckSize(); err == nil {
		t.Error("a larger snapshot is accepted")
	}
	g := example(t)
	before := len(g.Encode())
	g.Accounts = append(g.Accounts, Account{Account: types.KeyedAccount(key(5)), Balance: 1e12, Nonce: 1e6})
	if size := (len(g.Encode()) - before) * maxSnapshotAccounts; size > maxFileBytes {
		t.Errorf("the accounts take %d bytes, a genesis has at most %d", size, maxFileBytes)
	}
}

// A program refuses a genesis with newer rules, even if it does not know all fields.
func TestProtocolVersion(t *testing.T) {
	g := example(t)
	g.ProtocolVersion = basicVersion
	text := string(g.Encode())
	if _, err := Parse([]byte(text)); err != nil {
		t.Fatal(err)
	}
	const current = `"protocolVersion": 1,`
	for _, newer := range []string{`"protocolVersion": 4,`, `"protocolVersion": 4, "other": 1,`} {
		_, err := Parse([]byte(strings.Replace(text, current, newer, 1)))
		if err == nil || !strings.Contains(err.Error(), "the network has protocol version 4, but this program implements versions up to 3") {
			t.Errorf("%s: %v", newer, err)
		}
	}

	g.ProtocolVersion = 99
	if err := g.Check(); !errors.Is(err, ErrProtocolVersion) {
		t.Errorf("a genesis that was not parsed: %v", err)
	}
}

func TestSnapshotWithTooManyAccounts(t *testing.T) {
	for _, item := range []string{"{},", "0,0,0,0,"} {
		text := `{"accounts":[` + strings.Repeat(item, maxSnapshotAccounts) + "{}]}"
		if _, err := ParseSnapshot([]byte(text)); err == nil || !strings.Contains(err.Error(), "more than 350000") {
			t.Errorf("%s: got %v", item, err)
		}
	}
}

func FuzzParseSnapshot(f *testing.F) {
	f.Add(exampleSnapshot(f).Encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := ParseSnapshot(data)
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		if again, err := ParseSnapshot(s.Encode()); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%s is accepted, but encoded as %s: %v", data, s.Encode(), err)
		}
	})
}
