package posnettest_test

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

func TestMain(m *testing.M) { programtest.Main(m) }

const solo = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: solo}
spec:
  validators: [{name: alice, stake: 1}]
`

func TestPaymentUnderFaults(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t)
	payer, shop := network.Account(0), network.Account(1)
	expectBalance := func(want uint64) {
		t.Helper()
		if got, err := network.Client.Balance(t.Context(), shop.Address); err != nil || got.Balance != want {
			t.Fatalf("the balance is %d, %v; want %d", got.Balance, err, want)
		}
	}

	if got := network.Fault("partition alice,bob --for 1h"); !strings.Contains(got, "no group has a quorum") {
		t.Errorf("the expectation is %q", got)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	outcome, _ := network.Client.Transfer(ctx, payer.Key, shop.Address, 50, []byte("order"))
	if outcome.State == client.Committed {
		t.Fatal("a transfer was committed without a quorum")
	}

	network.Fault("clear")
	network.Stop("dave")
	var err error
	if outcome.State == client.Unknown {
		_, err = network.Client.Resolve(t.Context(), outcome.Pending, client.SendOptions{Key: &payer.Key})
	} else { // the host was too busy to send it
		_, err = network.Client.Transfer(t.Context(), payer.Key, shop.Address, 50, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	network.Start("dave")
	expectBalance(1_000_050)

	// A reset also ends the faults.
	id, urls := network.Client.ID(), slices.Clone(network.URLs)
	network.Fault("stop alice bob --for 1h")
	network.Reset()
	expectBalance(1_000_000)
	if _, err := network.Client.Transfer(t.Context(), payer.Key, shop.Address, 1, nil); err != nil {
		t.Fatal(err)
	}
	if network.Client.ID() == id || !slices.Equal(network.URLs, urls) {
		t.Errorf("the id %s must change, and the URLs %v must stay", id, urls)
	}
}

// recorder is a test that may fail.
type recorder struct {
	testing.TB
	output   strings.Builder
	failed   bool
	cleanups []func()
}

func (r *recorder) Cleanup(f func())                  { r.cleanups = append(r.cleanups, f) }
func (r *recorder) Failed() bool                      { return r.failed }
func (r *recorder) Logf(format string, args ...any)   { fmt.Fprintf(&r.output, format+"\n", args...) }
func (r *recorder) Fatal(args ...any)                 { r.Fatalf("%s", fmt.Sprint(args...)) }
func (r *recorder) Errorf(format string, args ...any) { r.failed = true; r.Logf(format, args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.Errorf(format, args...); runtime.Goexit() }

func record(t *testing.T, test func(testing.TB)) *recorder {
	r := &recorder{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		test(r)
	}()
	<-done

	r.end()
	return r
}

func (r *recorder) end() {
	for _, cleanup := range slices.Backward(r.cleanups) {
		cleanup()
	}
}

func TestAdviceOnMissingAccount(t *testing.T) {
	t.Parallel()

	r := record(t, func(t testing.TB) { posnettest.Start(t, posnettest.Manifest(solo)).Account(0) })
	const want = "posnettest: there is no account 0, because the network has 0 dev accounts: set spec.ledger.devAccounts"
	if !r.failed || !strings.Contains(r.output.String(), want) {
		t.Errorf("got %q, want a failure with %q", r.output.String(), want)
	}

	network := posnettest.Start(t, posnettest.Manifest(solo+"  ledger: {devAccounts: {count: 1}}\n"))
	if account := must(network.Client.Balance(t.Context(), network.Account(0).Address))(t); account.Balance == 0 {
		t.Error("dev0 has no tokens")
	}
}

func TestFailures(t *testing.T) {
	t.Parallel()

	start := func(t testing.TB) *posnettest.Network { return posnettest.Start(t, posnettest.Manifest(solo)) }
	impatient := func(t testing.TB) *posnettest.Network {
		return posnettest.Start(t, posnettest.Manifest(solo), posnettest.Timeout(time.Second))
	}

	for want, test := range map[string]func(testing.TB){
		"go get -tool":         func(t testing.TB) { posnettest.Start(t, posnettest.Program("no-such-posnet")) },
		"chmod +x":             func(t testing.TB) { posnettest.Start(t, posnettest.Program("./process.go")) },
		"missing.yaml":         func(t testing.TB) { posnettest.Start(t, posnettest.File("missing.yaml")) },
		"stak":                 func(t testing.TB) { posnettest.Start(t, posnettest.Manifest(solo+"  stak: 1\n")) },
		"has no validator bob": func(t testing.TB) { start(t).Fault("censor bob") },
		"alice: node started":  func(t testing.TB) { start(t); t.Errorf("the test fails") },

		"stakng: unknown field":    func(t testing.TB) { posnettest.Start(t, posnettest.Spec("stakng: {}")) },
		"with Manifest or File":    func(t testing.TB) { posnettest.Start(t, posnettest.Spec("{}"), posnettest.Manifest(solo)) },
		`no sample "--help"`:       func(t testing.TB) { posnettest.Start(t, posnettest.Sample("--help")) },
		"Sample excludes":          func(t testing.TB) { posnettest.Start(t, posnettest.Sample("dev"), posnettest.File("a")) },
		"1000 words":               func(t testing.TB) { start(t).Fault("disconnect" + strings.Repeat(" x", 10_001)) },
		"100000 bytes":             func(t testing.TB) { start(t).Set(strings.Repeat("x", 2<<20)) },
		"limit for an argument":    func(t testing.TB) { posnettest.Start(t, posnettest.Spec(strings.Repeat("x", 2<<20))) },
		"payot":                    func(t testing.TB) { start(t).WaitEvent(posnettest.Event{Kind: "payot"}) },
		"block 1 did not come":     func(t testing.TB) { impatient(t).WaitHeight(1) },
		"an idle chain needs Mine": func(t testing.TB) { impatient(t).WaitEvent(posnettest.Event{Kind: "join"}) },
		"with staking":             func(t testing.TB) { impatient(t).WaitEvent(posnettest.Event{Kind: "jail"}) },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if r := record(t, test); !r.failed || !strings.Contains(r.output.String(), want) {
				t.Errorf("failed is %v, and the output lacks %q:\n%s", r.failed, want, &r.output)
			}
		})
	}
}

func TestCleanup(t *testing.T) {
	t.Parallel()

	var url string
	r := record(t, func(t testing.TB) { url = posnettest.Start(t, posnettest.Manifest(solo)).URLs[0] })
	if r.failed || r.output.Len() > 0 {
		t.Errorf("a test that passes prints:\n%s", &r.output)
	}

	if conn, err := net.Dial("tcp", strings.Split(url, "/")[2]); err == nil {
		conn.Close()
		t.Errorf("%s is still open", url)
	}
}

// Users must not compile the node or Kubernetes.
func TestImports(t *testing.T) {
	t.Parallel()

	out, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil || !strings.Contains(string(out), "posnet/client\n") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		for _, heavy := range []string{"k8s.io/api", "pebble", "cel-go", "posnet/node/engine", "posnet/internal/localnet"} {
			if strings.Contains(line, heavy) {
				t.Errorf("posnettest imports %s", line)
			}
		}
	}
}

// BenchmarkStart measures the time until a network of four validators is ready and connected.
func BenchmarkStart(b *testing.B) {
	for b.Loop() {
		r := &recorder{TB: b}
		posnettest.Start(r)

		b.StopTimer()
		r.end()
		b.StartTimer()
	}
}
