package javascript_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

const shopSource = "../../examples/shop"

func TestShop(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	check(t, os.CopyFS(filepath.Join(dir, "src"), os.DirFS(filepath.Join(shopSource, "src"))))
	write(t, dir, "tsconfig.json", read(t, shopSource, "tsconfig.json"))

	mustRun(t, dir, nil, tool("tsc"), "--typeRoots", filepath.Join(tools, "node_modules/@types"))

	t.Run("one round", func(t *testing.T) {
		check(t, installProgram())
		env := []string{"POSNET_URLS=", "POSNET_URL="} // so it starts a network of its own
		expectPayments(t, mustRun(t, dir, env, "node", "src/check.ts", "0"))
	})
	t.Run("manual", func(t *testing.T) { testShopTranscript(t, dir) })
	t.Run("faults", func(t *testing.T) { testShopUnderFaults(t, dir) })
	t.Run("defects", func(t *testing.T) { testDefectiveShops(t, filepath.Join(dir, "src")) })
	t.Run("refusals", func(t *testing.T) { testShopRefusesToStart(t, dir) })
}

// testShopTranscript orders and pays as docs/build.md does, and compares the responses with those of the page.
func testShopTranscript(t *testing.T, dir string) {
	if _, err := exec.LookPath("curl"); err != nil {
		suitetest.SkipMissing(t, "curl is not installed")
	}
	check(t, installProgram())

	transcript := manualtest.Read(t, "../../docs/build.md").First("console", "$ curl ")

	node := addresses(inprocess.Start(t, newDesign(t, 1), 0))
	env := []string{"POSNET_URL=" + node}
	address := startShop(t, dir, node)

	// The first response has the values that the reader fills in.
	var order struct{ Reference, Account string }
	shownReference := regexp.MustCompile(`order-\w+`).FindString(transcript.Code)
	fill := func(text string) string {
		return strings.NewReplacer("localhost:8080", address, shownReference, order.Reference, "ACCOUNT", order.Account).
			Replace(text)
	}

	for i, step := range transcript.Transcript() {
		command := strings.Replace(fill(step.Line), "curl ", "curl --silent ", 1)

		got := mustRun(t, dir, env, "sh", "-c", command)
		if i == 0 {
			check(t, json.Unmarshal([]byte(got), &order))
		}
		if start, isShortened := strings.CutSuffix(step.Shown, "…\n"); isShortened {
			if !strings.HasPrefix(got, start) {
				t.Fatalf("%s prints %q, but the page shows %q", command, got, step.Shown)
			}
			continue
		}
		if got == fill(step.Shown) {
			continue
		}

		await.NoError(t, command, func() error { // the shop books a payment shortly after its block
			if got, err := run(dir, env, "sh", "-c", command); got != fill(step.Shown) {
				return fmt.Errorf("got %q, %v, but the page shows %q", got, err, fill(step.Shown))
			}
			return nil
		})
	}
}

// startShop runs the shop until the end of the test, and returns its address.
func startShop(t *testing.T, dir, node string) string {
	t.Helper()

	shop := exec.CommandContext(t.Context(), "node", "src/shop.ts")
	shop.Dir = dir
	shop.Stderr = os.Stderr
	shop.Env = append(shop.Environ(), "PORT=0", "SHOP_FILE="+filepath.Join(t.TempDir(), "books.json"))
	shop.Env = append(shop.Env, "POSNET_URLS="+node)

	output, err := shop.StdoutPipe()
	check(t, err)
	check(t, shop.Start())
	t.Cleanup(func() { _ = shop.Wait() })

	var address string
	_, err = fmt.Fscanf(output, "listening on http://%s", &address)
	check(t, err)

	return address
}

func expectPayments(t *testing.T, output string) {
	t.Helper()

	if !strings.Contains(output, "payments booked once each") {
		t.Errorf("the check reported no payments:\n%s", output)
	}
}

func testShopUnderFaults(t *testing.T, dir string) {
	check(t, installProgram())

	for _, file := range []string{"pause.yaml", "restarts.yaml"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()

			shorter := strings.NewReplacer("for: 20s", "for: 3s", "for: 3s", "for: 2s")
			write(t, dir, file, shorter.Replace(read(t, shopSource, file)))

			expectPayments(t, mustRun(t, dir, nil, "posnet", "test", "-f", file, "--", "node", "src/check.ts", "6"))
		})
	}
}

func expectFailure(t *testing.T, want, dir string, env []string, args ...string) {
	t.Helper()

	if output, err := run(dir, env, args...); err == nil || !strings.Contains(output, want) {
		t.Errorf("%v: want a failure with %q, got:\n%s", args, want, output)
	}
}

func testDefectiveShops(t *testing.T, source string) {
	env := []string{"POSNET_URLS=" + addresses(inprocess.Start(t, newDesign(t, 1), 0))}

	for _, defect := range []struct{ file, right, wrong, want string }{
		{"shop.ts", "bookmark: books.bookmark,", "", "is lost"},
		{"shop.ts", "bookmark: books.bookmark,", "from: 1,", "is booked 2 times"},
		{"books.ts", "refund: amount - due", "refund: 0", "orders and refunds add up to"},
	} {
		dir := newDirectory(t)
		check(t, os.CopyFS(dir, os.DirFS(source)))
		write(t, dir, defect.file, strings.Replace(read(t, dir, defect.file), defect.right, defect.wrong, 1))

		expectFailure(t, defect.want, dir, env, "node", "check.ts", "0")
	}
}

func testShopRefusesToStart(t *testing.T, dir string) {
	design := newDesign(t, 1)
	design.Spec.Ledger.MaxDataBytes = nil
	env := []string{"PORT=0", "POSNET_URLS=" + addresses(inprocess.Start(t, design, 0))}

	expectFailure(t, "spec.ledger.maxDataBytes is 0", dir, env, "node", "src/shop.ts")

	reverted := posnettest.Start(t)
	reverted.Revert(reverted.Checkpoint())
	env = []string{"PORT=0", "POSNET_URLS=" + reverted.URLs[0]}

	id := reverted.Client.ID().String()
	otherID := strings.Repeat("01", 32)
	const rest = `","account":"dev0","orders":[],"payments":[]}`
	const olderStart = `{"position":{"height":1,"index":-1},"networkId":"`

	for books, want := range map[string]string{
		`{"bookmark":"records:1:0:0:` + id + rest:      "the network was reverted",
		`{"bookmark":"records:1:0:1:` + otherID + rest: "the network was reset",
		olderStart + id + rest:                         "the network was reverted",
		olderStart + otherID + rest:                    "the network was reset",
		`{"networkId":`:                                "cannot read books.json",
	} {
		write(t, dir, "books.json", books)
		expectFailure(t, want, dir, env, "node", "src/shop.ts")

		if got := read(t, dir, "books.json"); got != books {
			t.Errorf("the shop has replaced %s with %s", books, got)
		}
	}
}
