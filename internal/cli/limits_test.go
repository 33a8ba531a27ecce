package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/limitstest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// limitCheck fails unless a figure of the manual is the limit that posnet enforces.
type limitCheck func(t *testing.T, limit int)

// limitChecks has a check for each figure in a row of the manual's table, in their order. The key begins the row.
var limitChecks = map[string][]limitCheck{
	"[manifest file]": {
		refuses("larger than 4 MiB", manifests(func(n int) []string { return []string{strings.Repeat("#", n)} })),
		refuses("larger than 64 MiB", zeros(loadManifests)),
		refuses("more than %d objects", manifests(func(n int) []string { return []string{services(n)} })),
		refuses("more than %d keys and values", manifests(func(n int) []string { return []string{serviceOfValues(n)} })),
		refuses("more than %d levels", manifests(func(n int) []string {
			return []string{service + "x: " + strings.Repeat("[", n-1) + strings.Repeat("]", n-1)}
		})),
	},
	"all manifest files": {
		refuses("together are larger than 128 MiB", manifests(func(n int) []string {
			return []string{serviceOfBytes(n / 3), serviceOfBytes(n / 3), serviceOfBytes(n - n/3*2)}
		})),
		refuses("more than %d objects", manifests(func(n int) []string {
			return []string{services(999), services(999), services(n - 2*999)}
		})),
		refuses("more than %d keys and values", manifests(func(n int) []string {
			return []string{serviceOfValues(n / 3), serviceOfValues(n / 3), serviceOfValues(n - n/3*2)}
		})),
	},
	"quantity": {
		refuses("at most %d characters", specs(func(n int) string { return `storage: {size: "` + strings.Repeat("1", n) + `"}` })),
		refuses("at most two digits", manifests(func(n int) []string {
			return []string{testOfSteps(`{name: a, for: 1s, apply: {storage: {size: "1e-` + strings.Repeat("9", n) + `"}}}`)}
		})),
	},
	"`PosNetwork`": {
		elsewhere, // controllers/internal/speclimits
		refuses("spec.validators: a list of", specs(func(n int) string { // the sample has one already
			return "validators: [" + numbered("{name: v%d, stake: 1},", n-1) + "]"
		})),
	},
	"`PosTest`": {
		elsewhere, // controllers/internal/speclimits
		elsewhere, // controllers/internal/speclimits
		refuses("%d items", manifests(func(n int) []string { return []string{testOfSteps(numbered("{name: s%d, for: 1s},", n))} })),
		refuses("%d", manifests(func(n int) []string { return []string{testOfMeasures(numbered("m%d: blocks,", n))} })),
		refuses("%d letters", manifests(func(n int) []string { return []string{testOfMeasures(strings.Repeat("m", n) + ": blocks")} })),
	},
	"builder rule": {
		refuses("%d", func(_ *testing.T, n int) error {
			_, err := blockbuilder.Compile(fmt.Sprintf("1 <%*s", n-len("1 <"), "height"))
			return err
		}),
	},
	"[snapshot]": {
		elsewhere, // controllers/snapshots
		refuses("more than %d accounts", func(_ *testing.T, n int) error {
			_, err := genesis.ParseSnapshot([]byte(listOfItems("accounts", n)))
			return err
		}),
		elsewhere, // controllers/snapshots
	},
	"genesis file":           {refuses("larger than %d bytes", zeros(loadGenesis)), refuses("limit is %d", items(loadGenesis))},
	"a node's configuration": {refuses("larger than %d bytes", zeros(loadKeys))},
	"input of `key import`":  {refuses("more than %d bytes", importKey)},
	"`data` of a transfer":   {equals(types.MaxDataBytes)},
	"file of `proof --check`": {
		refuses("larger than %d bytes", zeros(checkProof)),
		refuses("limit is %d", func(t *testing.T, n int) error {
			return checkProof(t, writeInputs(t, listOfItems("unknown", n)+strings.Repeat(" ", 60*n))[0])
		}),
		refuses("limit is %d", items(checkProof)),
		checkBytesPerProofItem,
	},
	"response of a node": {
		equals(message.MaxResponseBytes),
		elsewhere, // test/python
		elsewhere, // client, test/javascript and test/python
		elsewhere, // client
	},
	"response of a server to `lab check`": {elsewhere, elsewhere},                       // internal/cli/lab/dialogue
	"servers of the [second lab]":         {elsewhere, elsewhere},                       // internal/cli/lab and internal/cli/lab/server
	"[experiment]":                        {elsewhere, elsewhere, elsewhere},            // internal/cli/test
	"[latency by region]":                 {elsewhere, elsewhere, elsewhere},            // internal/nettest/transfers
	"[`mine --advance`]":                  {equals(yearsAhead), equals(365), elsewhere}, // internal/control/mining
	"all files of `call -f`": {
		refuses("more than %d bytes", requests(func(n int) []string { return []string{"{}", "{}" + strings.Repeat(" ", n-4)} })),
		refuses("more than %d requests", requests(func(n int) []string { return []string{"{}", strings.Repeat("{}", n-1)} })),
	},
	"block":            {equals(types.MaxBlockBytes), equals(types.MaxBlockRecords)},
	"request `merge`":  {equals(message.MaxFrameBytes), equals(message.MaxMergeRecords)},
	"request to the":   {elsewhere, equals(message.MaxIDBytes), elsewhere}, // node/rpc
	"`idempotencyKey`": {elsewhere, elsewhere},                             // node/rpc
	"connections to":   {elsewhere, elsewhere},                             // node/rpc
	"[line console]":   {elsewhere, elsewhere, elsewhere},                  // node/console
}

const yearsAhead = int(clockfile.MaxAhead / (365 * 24 * time.Hour))

// elsewhere takes the place of a limit that is private to another package. That package checks the figure with limitstest.
var elsewhere limitCheck

func TestManualStatesTheLimits(t *testing.T) {
	suitetest.Long(t)

	for start, checks := range limitChecks {
		figures := limitstest.Figures(t, start)
		if len(figures) != len(checks) {
			t.Fatalf("the row %q has %d figures and %d checks", start, len(figures), len(checks))
		}
		for i, check := range checks {
			if check != nil {
				t.Run(fmt.Sprint(start, " ", figures[i]), func(t *testing.T) { check(t, figures[i]) })
			}
		}
	}

	if rows := len(limitstest.Rows(t)); rows != len(limitChecks) {
		t.Errorf("the table has %d rows, and %d have checks", rows, len(limitChecks))
	}
}

// A file that has only the shortest valid items reaches the limit of its size before that of its items.
func TestLimitsOfItemsAdmitWhatPosnetWrites(t *testing.T) {
	itemBytes := func(item any) int {
		text, err := json.Marshal(item)
		must(t, err)
		return len(text) + len(",")
	}
	account := itemBytes(genesis.Account{Account: testchain.OpenAccount("a"), Balance: 1})
	ofChange := min(itemBytes(types.Validator{Name: "a"}), itemBytes(types.CertificateSignature{}))

	file := limitstest.Figures(t, "genesis file")
	if most := file[0] / account; most > file[1] {
		t.Errorf("a genesis can have %d accounts, but only %d items", most, file[1])
	}

	const others = 1000 // the accounts of a manifest, and the path of the record
	accounts := limitstest.Figures(t, "[snapshot]")[1] + others
	file = limitstest.Figures(t, "file of `proof --check`")
	if most := accounts + (file[0]-accounts*account)/ofChange; most > file[1] {
		t.Errorf("a proof can have %d items, but the limit is %d", most, file[1])
	}
	if shortest := min(account, ofChange, itemBytes(types.Hash{})); shortest < file[3] {
		t.Errorf("an item of a proof can have %d bytes, but needs %d", shortest, file[3])
	}
}

// attempt gives posnet an input of the size or number n.
type attempt func(t *testing.T, n int) error

// refuses checks that an input gets an error with a text, in which %d is the limit, if and only if it exceeds the limit.
// At the limit, it may be invalid for another reason.
func refuses(text string, try attempt) limitCheck {
	return func(t *testing.T, limit int) {
		want := strings.ReplaceAll(text, "%d", strconv.Itoa(limit))
		for _, n := range []int{limit, limit + 1} {
			if err := try(t, n); strings.Contains(fmt.Sprint(err), want) != (n > limit) {
				t.Errorf("with %d: got %.300v, want %q only beyond %d", n, err, want, limit)
			}
		}
	}
}

// equals compares a limit with an exported constant.
func equals(used int) limitCheck {
	return func(t *testing.T, limit int) {
		if used != limit {
			t.Errorf("posnet uses %d", used)
		}
	}
}

// checkBytesPerProofItem checks that a proof with many items is refused if and only if it has too few bytes for them.
func checkBytesPerProofItem(t *testing.T, itemBytes int) {
	const count = 20_000 // more than a file of any size may have
	list := listOfItems("unknown", count)
	needed := count * itemBytes

	for _, size := range []int{needed, needed - 1} {
		err := checkProof(t, writeInputs(t, list+strings.Repeat(" ", size-len(list)))[0])
		if strings.Contains(fmt.Sprint(err), "limit is") != (size < needed) {
			t.Errorf("with %d bytes: got %.300v, want a refusal of the items only below %d", size, err, needed)
		}
	}
}

// fileReader is a way in which posnet reads a file.
type fileReader func(t *testing.T, path string) error

func loadManifests(_ *testing.T, path string) error {
	_, err := manifest.LoadObjects([]string{path})
	return err
}

func loadGenesis(_ *testing.T, path string) error {
	_, err := genesis.Load(path)
	return err
}

func loadKeys(_ *testing.T, path string) error {
	_, err := config.LoadKeys(path)
	return err
}

func checkProof(t *testing.T, path string) error {
	_, err := posnet(t.Context(), "proof", "--check", path)
	return err
}

// writeInputs writes a file for each text into a new directory.
func writeInputs(t *testing.T, texts ...string) (paths []string) {
	dir := t.TempDir()
	for i, text := range texts {
		paths = append(paths, filepath.Join(dir, fmt.Sprintf("%d.yaml", i)))
		must(t, os.WriteFile(paths[i], []byte(text), 0o600))
	}
	return paths
}

func zeros(read fileReader) attempt {
	return func(t *testing.T, n int) error {
		path := writeInputs(t, "")[0]
		must(t, os.Truncate(path, int64(n)))
		return read(t, path)
	}
}

func items(read fileReader) attempt {
	return func(t *testing.T, n int) error { return read(t, writeInputs(t, listOfItems("unknown", n))[0]) }
}

func manifests(files func(n int) []string) attempt {
	return func(t *testing.T, n int) error { return loadManifests(t, filepath.Dir(writeInputs(t, files(n)...)[0])) }
}

func specs(edit func(n int) string) attempt {
	return func(t *testing.T, n int) error {
		_, err := posnet(t.Context(), "init", "single", "--spec", edit(n), "-f", filepath.Join(t.TempDir(), "network.yaml"))
		return err
	}
}

// requests ends with a missing file, so that nothing is sent.
func requests(files func(n int) []string) attempt {
	return func(t *testing.T, n int) error {
		args := []string{"call"}
		for _, path := range append(writeInputs(t, files(n)...), filepath.Join(t.TempDir(), "missing")) {
			args = append(args, "-f", path)
		}

		_, err := posnet(t.Context(), args...)
		return err
	}
}

func importKey(t *testing.T, n int) error {
	root := newRoot("(devel)")
	root.SetArgs([]string{"key", "import", "large"})
	root.SetIn(strings.NewReader(strings.Repeat("x", n)))
	root.SetErr(io.Discard)

	return execute(t.Context(), root)
}

// service is an object that posnet ignores. It has five keys and values, itself included.
const service = "apiVersion: v1\nkind: Service\n"

func services(n int) string { return strings.Repeat("---\n"+service, n) }

func serviceOfValues(n int) string { return service + "x: [" + strings.Repeat("a,", n-8) + "a]" }

// serviceOfBytes has its bytes in the place of a snapshot, because all other text must be short.
func serviceOfBytes(n int) string {
	const start = service + "snapshot.json: |\n "
	return start + strings.Repeat("a", n-len(start))
}

func testOfSteps(steps string) string {
	return "apiVersion: posnet.dev/v1alpha1\nkind: PosTest\nmetadata: {name: t}\nspec: {network: a, steps: [" + steps + "]}"
}

func testOfMeasures(measures string) string {
	return "apiVersion: posnet.dev/v1alpha1\nkind: PosTest\nmetadata: {name: t}\nspec: {network: a, measures: {" + measures + "}}"
}

func listOfItems(name string, n int) string {
	return `{"` + name + `":[` + strings.Repeat("{},", n-1) + "{}]}"
}

func numbered(format string, n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}
