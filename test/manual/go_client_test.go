package manual_test

import (
	"bufio"
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

// goClientPage has the compiled programs of go-client.md, and a network for them.
type goClientPage struct {
	*manualtest.Page
	dir     string
	address string // of a node
	network *client.Network
}

// TestGoClient follows go-client.md. The steps build on each other, as those of the page do.
func TestGoClient(t *testing.T) {
	t.Parallel()
	suitetest.DependOnSources(t)

	p := openGoClientPage(t)
	p.runTranscript(t)

	shown, _, _ := strings.Cut(p.First("text", "").Code, "\n")
	p.expectNextIncome(t, shown)

	p.pay(t, "order-18", "label:shop")
	p.expectNextIncome(t, `5 tokens for "order-18", 35 in total`)

	t.Run("crash before sending", func(t *testing.T) {
		p.crash(t, "unsent", beforeSending)
		p.expectBalance(t, "unsent", 0)
		p.expectPaidOnce(t, "unsent")
	})

	t.Run("crash after sending", func(t *testing.T) {
		p.crash(t, "sent", afterSending)
		p.expectPaidOnce(t, "sent")
	})

	t.Run("another record takes the nonce", func(t *testing.T) {
		p.crash(t, "overtaken", beforeSending)
		p.expectPaidOnce(t, "rival")
		p.expectPaidOnce(t, "overtaken")
	})

	t.Run("unknown outcome", func(t *testing.T) {
		p.pay(t, "damaged", "label:damaged")

		file := filepath.Join(p.dir, "damaged.json")
		stored := readText(t, file)
		for _, damaged := range []string{strings.Replace(stored, `"amount":5`, `"amount":6`, 1), stored[:len(stored)/2]} {
			mustSucceed(t, os.WriteFile(file, []byte(damaged), 0o600))

			if out, err := p.command(t.Context(), p.address, "./pay damaged label:damaged 5").CombinedOutput(); err == nil {
				t.Errorf("with the file %s, pay prints %s", damaged, out)
			}
		}
		p.expectBalance(t, "damaged", 5)
	})
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func openGoClientPage(t *testing.T) *goClientPage {
	p := &goClientPage{Page: manualtest.Read(t, docsDir+"go-client.md"), dir: t.TempDir()}

	for _, file := range p.Files("go") {
		mustSucceed(t, os.WriteFile(filepath.Join(p.dir, file.File()), []byte(file.Code), 0o600))
	}
	for _, program := range []string{"pay.go", "income.go"} {
		build := exec.Command("go", "build", "-o", p.dir, filepath.Join(p.dir, program), filepath.Join(p.dir, "store.go"))
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", program, err, out)
		}
	}

	dev, err := manifest.Load(repositoryDir + "config/samples/dev.yaml")
	mustSucceed(t, err)
	p.address = inprocess.Start(t, topologytest.New(dev), 0).Nodes[0].Addresses().API

	p.network, err = client.Connect(t.Context(), []string{p.address}, client.NetworkOptions{})
	mustSucceed(t, err)
	t.Cleanup(p.network.Close)

	return p
}

// command runs a line in the reader's directory, which is also the home for keys. The end of ctx kills its program.
func (p *goClientPage) command(ctx context.Context, url, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+line)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), "POSNET_URL="+url, "HOME="+p.dir, "XDG_CONFIG_HOME="+p.dir)

	return cmd
}

func (p *goClientPage) runTranscript(t *testing.T) {
	programs := strings.NewReplacer("go run pay.go store.go", "./pay", "posnet ", buildPosnet(t)+" ")

	for _, step := range goTranscripts(p.Page)[0].Transcript() {
		out, err := p.command(t.Context(), p.address, programs.Replace(step.Line)).CombinedOutput()
		if err != nil || !matchesShown(step.Shown, withoutTransientNotes(string(out))) {
			t.Fatalf("%s prints %q, %v; but the page shows %q", step.Line, out, err, step.Shown)
		}
	}
	p.expectBalance(t, "shop", 30)
}

// expectNextIncome starts income.go, and kills it after its first line.
func (p *goClientPage) expectNextIncome(t *testing.T, want string) {
	t.Helper()
	ctx, kill := context.WithTimeout(t.Context(), await.Timeout)
	defer kill()

	cmd := p.command(ctx, p.address, "./income")
	cmd.Stderr = t.Output()
	stdout, err := cmd.StdoutPipe()
	mustSucceed(t, err)
	mustSucceed(t, cmd.Start())

	got, err := bufio.NewReader(stdout).ReadString('\n')
	kill()
	_ = cmd.Wait() // it was killed

	if got != want+"\n" {
		t.Errorf("income prints %q, %v; want %q", got, err, want)
	}
}

// pay runs pay.go for five tokens.
func (p *goClientPage) pay(t *testing.T, order, receiver string) {
	t.Helper()

	if out, err := p.command(t.Context(), p.address, "./pay "+order+" "+receiver+" 5").CombinedOutput(); err != nil {
		t.Fatalf("pay %s: %v\n%s", order, err, out)
	}
}

// expectPaidOnce runs pay.go twice for an order whose receiver has its name as a label.
func (p *goClientPage) expectPaidOnce(t *testing.T, order string) {
	t.Helper()

	for range 2 {
		p.pay(t, order, "label:"+order)
	}
	p.expectBalance(t, order, 5)
}

// expectBalance mints first, so that it reads the balance after a new block, which has all records that waited.
func (p *goClientPage) expectBalance(t *testing.T, label string, want uint64) {
	t.Helper()

	_, err := p.network.Mint(t.Context(), types.KeyedAccount(types.GenerateKey().Public()), 1)
	mustSucceed(t, err)

	got, err := p.network.Balance(t.Context(), client.AccountOf(label))
	if err != nil || got.Balance != want {
		t.Errorf("%s has %d tokens, %v; want %d", label, got.Balance, err, want)
	}
}

// The frames that a crash keeps from their receiver: the record from the node, or its acceptance from the payer.
const (
	beforeSending = `"op":"merge"`
	afterSending  = `"status":202`
)

// crash runs pay.go like expectPaidOnce, and kills it at the first frame with a text.
func (p *goClientPage) crash(t *testing.T, order, lastFrame string) {
	t.Helper()
	ctx, kill := context.WithCancel(t.Context())
	defer kill()

	intercept := func(frame []byte) relaytest.Action {
		if bytes.Contains(frame, []byte(lastFrame)) {
			kill()
		}
		if ctx.Err() != nil {
			return relaytest.Drop()
		}
		return relaytest.Forward(frame)
	}

	relay := &relaytest.Relay{Requests: intercept, Responses: intercept}
	url := relay.Start(t, p.address)
	if out, err := p.command(ctx, url, "./pay "+order+" label:"+order+" 5").CombinedOutput(); ctx.Err() == nil {
		t.Fatalf("pay has ended before its crash: %v\n%s", err, out)
	}
}
