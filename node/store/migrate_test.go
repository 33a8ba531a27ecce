package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/windowsfstest"
	"github.com/posnet/posnet/node/types"
)

// format4Dir is a data directory that release 8bc7d42 wrote.
type format4Dir struct {
	path string
	id   Identity
	log  []byte
}

func newFormat4Dir(t testing.TB, validator string) format4Dir {
	t.Helper()

	path := filepath.Join(releasetest.Unpack(t, releasetest.First), ".posnet", "stored", validator, "data")
	s, err := readIdentity(vfs.Default, path)
	if err != nil || s.Format != 4 {
		t.Fatal(s, err)
	}

	log, err := os.ReadFile(filepath.Join(path, signLogFile))
	if err != nil {
		t.Fatal(err)
	}

	return format4Dir{path, s.Identity, log}
}

// usedBytes is the size of the log without the zeros at its end.
func (d format4Dir) usedBytes() int { return len(bytes.TrimRight(d.log, "\x00")) }

// openAndDescribe returns a summary of the chain and the double-sign state.
func openAndDescribe(disk vfs.FS, dir string, id Identity) (string, error) {
	data, err := OpenFS(disk, dir, id, nil)
	if err != nil {
		return "", err
	}
	defer data.Close()

	_, err = disk.Stat(filepath.Join(dir, signLogFile))
	summary := fmt.Sprintf("head %d, uncertain %v, log %v", data.Store.Head(), data.SignState.Uncertain(), err == nil)

	for value := range SignValue(signValueCount) {
		raw, err := data.SignState.Load(value)
		if err != nil {
			return "", err
		}
		summary += fmt.Sprintf(", %v %s", value, types.SumHash(raw).Short())
	}

	return summary, nil
}

// The migration is interrupted before each change of the disk: by a kill, which preserves all unsynced
// data, and by power failures. It follows the rules of Windows.
func TestMigrationSurvivesEveryCrash(t *testing.T) {
	suitetest.Long(t)

	old := newFormat4Dir(t, "alice")

	disk := vfs.NewCrashableMem()
	if _, err := vfs.Clone(vfs.Default, disk, old.path, "/data", vfs.CloneSync); err != nil {
		t.Fatal(err)
	}
	if err := atomicfile.SyncDir(disk, "/"); err != nil {
		t.Fatal(err)
	}

	want, err := openAndDescribe(vfs.Default, old.path, old.id)
	if err != nil {
		t.Fatal(err)
	}

	var mu sync.Mutex
	var points uint64
	crash := func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
			return nil
		}

		mu.Lock()
		defer mu.Unlock()
		points++

		for _, percent := range []int{0, 50, 100} {
			source := rand.New(rand.NewPCG(points, 0))
			clone := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: source})
			if got, err := openAndDescribe(clone, "/data", old.id); got != want {
				t.Errorf("point %d (%s), %d%% preserved: got %s, want %s: %v", points, op.Path, percent, got, want, err)
			}
		}
		return nil
	}

	crashing := windowsfstest.New(errorfs.Wrap(disk, errorfs.InjectorFunc(crash)))
	if got, err := openAndDescribe(crashing, "/data", old.id); got != want {
		t.Errorf("got %s, want %s: %v", got, want, err)
	}

	t.Logf("%d points, %s", points, want)
	if points < 40 {
		t.Errorf("only %d points: is the hook still called?", points)
	}
}

func TestMigrationOfUncertainLog(t *testing.T) {
	for name, spoil := range map[string]func(d format4Dir) []byte{
		"torn":      func(d format4Dir) []byte { d.log[d.usedBytes()-1]++; return d.log },
		"truncated": func(d format4Dir) []byte { return d.log[:d.usedBytes()/2] },
		"unused":    func(d format4Dir) []byte { clear(d.log[signLogHeaderBytes:]); return d.log },
	} {
		old := newFormat4Dir(t, "alice")
		write(t, filepath.Join(old.path, signLogFile), string(spoil(old)))

		for start := range 2 {
			data, err := Open(old.path, old.id, nil)
			if err != nil {
				t.Fatal(err)
			}
			if !data.SignState.Uncertain() {
				t.Errorf("%s log, start %d: the validator may vote", name, start)
			}
			data.Close()
		}
	}
}

func TestMigrationRefusesCorruptLog(t *testing.T) {
	old := newFormat4Dir(t, "alice")
	path := filepath.Join(old.path, signLogFile)

	corrupt := bytes.Clone(old.log)
	corrupt[signLogHeaderBytes+frameHeaderBytes]++

	for want, log := range map[string][]byte{
		"it is corrupt at byte 128": corrupt,
		"its header is corrupt":     nil,
		"it belongs to validator":   newFormat4Dir(t, "bob").log,
	} {
		write(t, path, string(log))
		_, err := Open(old.path, old.id, nil)
		wantError(t, err, path, want)

		if s, err := readIdentity(vfs.Default, old.path); s.Format != 4 {
			t.Errorf("the directory has format %d: %v", s.Format, err)
		}
	}

	write(t, path, string(old.log))
	if _, err := openAndDescribe(vfs.Default, old.path, old.id); err != nil {
		t.Errorf("with the restored log: %v", err)
	}
}

func TestLaterPrecommitForNilKeepsTheLock(t *testing.T) {
	old := newFormat4Dir(t, "alice")
	log, err := parseSignLog(old.log, old.id)
	if err != nil {
		t.Fatal(err)
	}
	before := log.values()

	for _, round := range []uint32{99, 98} {
		vote := types.Vote{Kind: types.Precommit, Height: log.lock.height, Round: round}
		entry := signLogEntry{height: vote.Height, round: round, data: vote.Encode()}
		if err := log.add(entryPrecommit, entry); err != nil {
			t.Fatal(err)
		}
	}

	if !bytes.Equal(log.values()[LastLock], before[LastLock]) || log.nilPrecommit.round != 99 {
		t.Errorf("the lock is of round %d, the precommit for nil of round %d", log.lock.round, log.nilPrecommit.round)
	}
}

func TestNewerFormatIsUntouched(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, IdentityFile), `{"posnet": "`+identityMagic+`", "format": 6, "network": {"id": 1}}`)

	_, err := Open(dir, testIdentity, nil)
	wantError(t, err, "has format 6")
	_, err = OpenReadOnly(dir, nil)
	wantError(t, err, "has format 6")

	if files := matches(t, dir, "*"); len(files) != 1 {
		t.Errorf("the directory contains %v", files)
	}
}

func TestPebbleFormatIsThatOfTheReleases(t *testing.T) {
	for _, release := range releasetest.All() {
		marker := matches(t, releasetest.Unpack(t, release.Commit), ".posnet/stored/alice/data/chain/marker.format-version.*")[0]
		if filepath.Ext(marker) != "."+pebbleFormat.String() {
			t.Errorf("%s wrote %s, but the format is %v", release.Commit, filepath.Base(marker), pebbleFormat)
		}
	}
}

func FuzzParseSignLog(f *testing.F) {
	old := newFormat4Dir(f, "alice")
	f.Add(old.log[:old.usedBytes()+2*frameAlignment])
	f.Add(old.log[signLogHeaderBytes+frameHeaderBytes : 1024])

	f.Fuzz(func(t *testing.T, data []byte) {
		log, err := parseSignLog(data, old.id)
		if err != nil { // mutations rarely pass the checksums
			log = &signLog{}
			err = log.readEntries(data)
		}

		if err == nil && (!bytes.Contains(data, log.lock.data) || !bytes.Contains(data, log.values()[LastProposal])) {
			t.Error("the result has a message that is not in the input")
		}
	})
}
