package manifest

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

const (
	networkJSON = `{"apiVersion": "posnet.dev/v1alpha1", "kind": "PosNetwork", "metadata": {"name": "alpha"},` +
		` "spec": {"validators": [{"name": "alice", "stake": 1}]}}` + "\n"
	testJSON = `{"apiVersion": "posnet.dev/v1alpha1", "kind": "PosTest", "metadata": {"name": "one"},` +
		` "spec": {"network": "alpha"}}` + "\n"
	networkYAML   = manifestHeader + "  validators: [{name: alice, stake: 1}]\n"
	namespaceYAML = "{apiVersion: v1, kind: Namespace, metadata: {name: demo}}\n"
)

func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()

	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func snapshotYAML(name string) string {
	return string(EncodeSnapshot(name, &genesis.Snapshot{Origin: genesis.Origin{Name: "alpha"}}))
}

func TestFormsOfFiles(t *testing.T) {
	t.Chdir(t.TempDir())

	const clean = networkYAML + "---\n" + testJSON
	windows := strings.ReplaceAll(clean, "\n", "\r\n")
	files := map[string]string{
		"clean":     clean,
		"bom":       "\ufeff" + windows,
		"utf16":     "\xff\xfe" + strings.Join(strings.Split(windows, ""), "\x00") + "\x00",
		"latin1":    "# caf\xe9\n" + clean,
		"stream":    networkJSON + testJSON,
		"list":      "apiVersion: v1\nkind: List\nitems:\n- " + networkJSON + "- " + testJSON,
		"mixed":     namespaceYAML + "---\n" + clean,
		"twice":     clean + "---\n" + clean,
		"merge":     strings.Replace(clean, "stake: 1", "<<: {stake: 2}, stake: 1", 1),
		"dir/a.yml": networkYAML, "dir/b.json": testJSON,
	}
	writeFiles(t, files)

	want, err := LoadObjects([]string{"clean"})
	if err != nil || len(want.Networks) != 1 || len(want.Tests) != 1 {
		t.Fatalf("got %+v, %v", want, err)
	}
	for _, path := range strings.Fields("bom utf16 latin1 stream list mixed twice merge dir dir/*") {
		got, err := LoadObjects([]string{path})
		if err != nil || !reflect.DeepEqual(got.Networks, want.Networks) || !reflect.DeepEqual(got.Tests, want.Tests) {
			t.Errorf("%s: got %+v, %v", path, got, err)
		}
	}
}

func TestNothingIsIgnoredSilently(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"a.yaml":     networkYAML,
		"b.yaml":     networkYAML + "  ledger: {snapshot: used}\n---\n" + namespaceYAML,
		"c.json":     testJSON + strings.Replace(testJSON, "alpha\"", "beta\"", 1),
		"d.yaml":     snapshotYAML("unused") + "---\n" + snapshotYAML("used"),
		"e.json":     strings.Replace(testJSON, "PosTest", "PosSnapshot", 1),
		"empty.yaml": "# nothing\n",
		"f.txt":      testJSON,
		"sub/g.json": testJSON,
	})

	_, in, err := OpenInput([]string{"."})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"f.txt: ignored", "sub: ignored", "a.yaml:1: PosNetwork alpha is replaced by the one in b.yaml:1",
		"empty.yaml: the file contains no objects", "b.yaml:8: Namespace demo is ignored",
		"c.json:1: PosTest one is ignored", "c.json:2: PosTest one is ignored",
		"d.yaml:1: snapshot unused is ignored", "e.json:1: PosSnapshot one is ignored",
	}
	if in.Source != "b.yaml" || !slices.EqualFunc(in.Notices, want, strings.HasPrefix) {
		t.Errorf("got %s with the notices\n%s", in.Source, strings.Join(in.Notices, "\n"))
	}

	if _, err := Load("b.yaml"); err == nil {
		t.Error("Load, which returns no notices, ignores an object")
	}
}

// A copy of a test's file often keeps the name of the network. The original test must not run on the edited one.
func TestNoTestGetsTheNetworkOfAnother(t *testing.T) {
	t.Chdir(t.TempDir())
	otherNetwork := strings.Replace(networkJSON, `"stake": 1`, `"stake": 2`, 1)
	otherTest := strings.Replace(testJSON, "one", "two", 1)
	writeFiles(t, map[string]string{
		"first": networkJSON + testJSON, "copy": networkJSON + otherTest, "edited": otherNetwork + otherTest, "network": otherNetwork,
	})

	for files, isValid := range map[string]bool{
		"first copy":           true,
		"first network":        true, // the user chooses the network of a test
		"network first":        true,
		"first edited":         false,
		"first network edited": false,
	} {
		if _, err := LoadObjects(strings.Fields(files)); (err == nil) != isValid {
			t.Errorf("%s: the error is %v", files, err)
		}
	}
}

func TestImagesOfCanariesHaveANotice(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"a.yaml": manifestHeader + "  image: all\n  validators: [{name: alice, stake: 1}, {name: bob, stake: 1, image: own}]\n",
	})

	o, err := LoadObjects([]string{"."})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"a.yaml:1: the image of validator bob is ignored"}
	if got := o.Unused(o.Networks[0]); !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("the notices are %q", got)
	}
}

func TestReadFollowsSnapshots(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"dir/net.yaml": networkYAML + "  ledger: {snapshot: monday}\n",
		"saved.yaml":   snapshotYAML("monday"),
	})

	f, _, err := OpenInput([]string{"dir/net.yaml", "saved.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove("saved.yaml"); err != nil {
		t.Fatal(err)
	}
	if in, err := f.Read(); err != nil || len(in.Snapshots) != 0 || len(in.Notices) != 1 {
		t.Errorf("without the file: got %+v, %v", in, err)
	}

	writeFiles(t, map[string]string{"dir/monday.yaml": snapshotYAML("monday")})
	if in, err := f.Read(); err != nil || in.Snapshots["monday"] == nil {
		t.Errorf("next to the manifest: got %+v, %v", in, err)
	}
}

func TestTruncatedSnapshot(t *testing.T) {
	t.Chdir(t.TempDir())

	text := snapshotYAML("m")
	for length := range strings.Index(text, "\n---") {
		writeFiles(t, map[string]string{"cut.yaml": text[:length]})
		if _, err := LoadSnapshot("cut.yaml"); err == nil || !strings.HasPrefix(err.Error(), "cut.yaml") {
			t.Errorf("%d bytes: got %v", length, err)
		}
	}
}

func TestLargestSnapshot(t *testing.T) {
	suitetest.FullOnly(t, "inputs of the largest size")
	t.Chdir(t.TempDir())

	s := &genesis.Snapshot{Origin: genesis.Origin{Name: "alpha"}, Accounts: make([]genesis.Account, 350_000)}
	for i := range s.Accounts {
		var key types.PublicKey
		binary.BigEndian.PutUint32(key[:], uint32(i))
		s.Accounts[i] = genesis.Account{Account: types.KeyedAccount(key), Balance: types.MaxAmount, Nonce: 1 << 40}
	}
	writeFiles(t, map[string]string{"large.yaml": string(EncodeSnapshot("large", s))})

	if got, err := LoadSnapshot("large.yaml"); err != nil || !slices.Equal(got.Accounts, s.Accounts) {
		t.Errorf("the accounts differ: %v", err)
	}
}

// The total of objects stands for those of bytes and values, which the same call counts.
func TestEachWayOfReadingAFileCountsInTheTotal(t *testing.T) {
	suitetest.Long(t)

	t.Chdir(t.TempDir())

	objects := func(n int) string { return strings.Repeat("---\n"+namespaceYAML, n) }
	network := networkYAML + "  ledger: {snapshot: saved}\n"
	writeFiles(t, map[string]string{
		"network.yaml": network, "saved.yaml": snapshotYAML("saved"), // three objects
		"more/a.yaml": objects(1000), "more/b.yaml": objects(997), "one.yaml": objects(1),
	})

	loadInput := func(paths []string) (Snapshots, []string, error) {
		_, in, err := OpenInput(paths)
		if err != nil {
			return nil, nil, err
		}
		return in.Snapshots, in.Notices, nil
	}
	loadObjects := func(paths []string) (Snapshots, []string, error) {
		o, err := LoadObjects(paths)
		if err != nil {
			return nil, nil, err
		}
		return o.Snapshots, o.Notices, nil
	}

	for way, paths := range map[string][]string{
		"named":    {"network.yaml", "more/a.yaml", "more/b.yaml", "saved.yaml"},
		"matched":  {"network.yaml", "more", "sav*.yaml"},
		"adjacent": {"network.yaml", "more"},
	} {
		for _, load := range []func([]string) (Snapshots, []string, error){loadInput, loadObjects} {
			if snapshots, _, err := load(paths); snapshots["saved"] == nil {
				t.Errorf("%s, at the limit: got no snapshot, and the error %v", way, err)
			}

			snapshots, notices, err := load(append([]string{"one.yaml"}, paths...))
			if snapshots["saved"] != nil || !strings.Contains(fmt.Sprint(notices, err), "together") {
				t.Errorf("%s, beyond the limit: got %d snapshots, and the error %v", way, len(snapshots), err)
			}
		}
	}
}
