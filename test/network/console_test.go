package network_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gonum.org/v1/gonum/mathext"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	greeting          = "You are guest %s with a balance of %s, one of at most 40 guests. You see who wins each block, and every 30s the newest 100 blocks.\n"
	bpmPrompt         = "\nEnter a new BPM:"
	invalidBPMMessage = "\nThe BPM is \"fast\": it must be an integer from 0 to 9007199254740991."
	goodbye           = " Goodbye.\n"
)

// devTCP does the same as nc, in bash.
const devTCP = `exec 3<>/dev/tcp/$0/$1 4<&0; cat <&4 >&3 & cat <&3; kill $!`

// consolePrograms returns the available programs that can connect to a console: bash, and nc if it
// is installed.
func consolePrograms(host, port string) map[string][]string {
	all := map[string][]string{"bash": {"bash", "-c", devTCP, host, port}}
	if path, err := exec.LookPath("nc"); err == nil {
		all["nc"] = []string{path, host, port}
	}
	return all
}

// blockInterval replaces the interval of one second to shorten the tests.
const blockInterval = 25 * time.Millisecond

func startClassroom(t *testing.T) *inprocess.Network {
	t.Helper()
	d := newSampleDesign(t, "classroom")
	d.Spec.Consensus.MinBlockInterval.Duration = blockInterval
	return inprocess.Start(t, d, 0)
}

// A guest that uses nc enters a balance and readings, wins a block, and is disconnected after four
// invalid inputs.
func TestConsolePrograms(t *testing.T) {
	t.Parallel()

	n := startClassroom(t)
	host, port, err := net.SplitHostPort(n.Nodes[0].Addresses().Console)
	if err != nil {
		t.Fatal(err)
	}
	for name, command := range consolePrograms(host, port) {
		t.Run(name, func(t *testing.T) {
			p := runConsoleProgram(t, command[0], command[1:]...)
			p.expectTranscript("Enter token balance:")
			key := p.enterBalance("100")
			dialogue := "Enter token balance:" + fmt.Sprintf(greeting, key, "100") + bpmPrompt
			p.expectTranscript(dialogue)
			p.sendLine("61")
			dialogue += bpmPrompt
			p.expectTranscript(dialogue)
			await.NoError(t, "the guest wins a block", func() error {
				if !slices.Contains(p.winners(), key+" (you!)") {
					return fmt.Errorf("the winners are %v", p.winners())
				}
				return nil
			})
			p.sendLine("62")
			dialogue += bpmPrompt
			p.expectTranscript(dialogue)
			for range 3 {
				p.sendLine("fast")
				dialogue += invalidBPMMessage + bpmPrompt
				p.expectTranscript(dialogue)
			}
			p.sendLine("fast")
			p.expectTranscript(dialogue + invalidBPMMessage + goodbye)
			p.expectClose()
			awaitGuests(t, n, 0)
		})
	}
}

// awaitGuests waits until all nodes report this number of guests in the draw. A guest that leaves
// takes part in one more draw, so the chain must continue.
func awaitGuests(t *testing.T, n *inprocess.Network, want int) {
	t.Helper()
	s := rawsocket.Dial(t, n.Nodes[0].Addresses().API)
	for _, v := range n.Nodes {
		c := v.Dial()
		await.NoError(t, fmt.Sprintf("%d guests in the draw of %s", want, v.Name), func() error {
			status, err := c.Status(context.Background())
			if err == nil && status.Guests != want {
				s.Expect(mintRequest, acceptedResponse)
				err = fmt.Errorf("the number of guests is %d", status.Guests)
			}
			return err
		})
	}
}

// guestPlayer is a guest that enters a new reading at each block.
type guestPlayer struct {
	*consoleClient
	balance string
	key     string
	paused  atomic.Bool
}

func startGuest(t *testing.T, address, balance string) *guestPlayer {
	t.Helper()
	p := &guestPlayer{balance: balance}
	p.paused.Store(true) // until it has entered its balance
	bpm, seen := 60, 0
	p.consoleClient = dialConsole(t, address, func(at *consoleClient) {
		won := len(at.winners())
		if won > seen && !p.paused.Load() {
			bpm++
			fmt.Fprintf(at.in, "%d\n", 60+bpm%40) // after an error, the reader has ended too
		}
		seen = won
	})
	p.expectTranscript("Enter token balance:")
	p.key = p.enterBalance(balance)
	p.paused.Store(false)
	p.sendLine("60")
	return p
}

// measuredDraws is the number of draws with all three guests that are tested.
const measuredDraws = 200

// Three guests are drawn in proportion to their balances, among validators with their stakes. Each
// console shows all winners.
func TestGuestsWinInProportion(t *testing.T) {
	t.Parallel()

	n := startClassroom(t)
	console := n.Nodes[0].Addresses().Console
	c := n.Nodes[0].Dial()
	players := []*guestPlayer{startGuest(t, console, "100"), startGuest(t, console, "50"), startGuest(t, console, "10")}
	first := awaitAllDrawn(t, c, players)
	awaitHeight(t, first+measuredDraws, n.Nodes...)

	checkProportion(t, c, first, players)
	f, err := c.Fairness(context.Background())
	if err != nil || f.Draws < measuredDraws || f.PValue < minPValue {
		t.Errorf("the audit returns %+v (%v)", f, err)
	}
	for _, p := range players {
		checkWinnersShown(t, c, p)
	}

	// Words instead of numbers.
	players[1].paused.Store(true)
	for range 4 {
		players[1].sendLine("fast")
	}
	players[1].expectClose()
	if !strings.HasSuffix(players[1].transcript(), invalidBPMMessage+goodbye) {
		t.Errorf("the session ended with %q", players[1].transcript())
	}
	awaitGuests(t, n, 2)
	if d := drawAt(t, c, 0); isInDraw(d, players[1].key) || !isInDraw(d, players[0].key) || !isInDraw(d, players[2].key) {
		t.Errorf("the participants are %+v", d.Participants)
	}
	players[0].disconnect()
	players[2].disconnect()
	awaitGuests(t, n, 0)
}

// awaitAllDrawn waits until all players take part in a draw, and returns its height.
func awaitAllDrawn(t *testing.T, c *client.Client, players []*guestPlayer) (height uint64) {
	t.Helper()
	await.NoError(t, "all guests take part in the draw", func() error {
		d := drawAt(t, c, 0)
		for _, p := range players {
			if !isInDraw(d, p.key) {
				return errors.New("the guest with balance " + p.balance + " does not take part")
			}
		}
		height = d.Height
		return nil
	})
	return height
}

func drawAt(t *testing.T, c *client.Client, height uint64) message.Draw {
	t.Helper()
	d, err := c.Draw(context.Background(), height, 1)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func isInDraw(d message.Draw, key string) bool {
	return slices.ContainsFunc(d.Participants, func(p message.Participant) bool { return p.Key.String() == key })
}

// minPValue is the p-value below which a test fails.
const minPValue = 1e-9

// checkProportion compares the numbers of draws with the expected ones. A drawn guest wins only if its reading
// arrives in time, so the tests of node/engine compare the wins, in virtual time.
func checkProportion(t *testing.T, c *client.Client, first uint64, players []*guestPlayer) {
	t.Helper()
	expected, drawn, won := map[string]float64{}, map[string]float64{}, map[string]float64{}
	for height := first; height < first+measuredDraws; height++ {
		d := drawAt(t, c, height)
		if d.TotalWeight != 4*25+100+50+10 || d.Winner == nil {
			t.Fatalf("the draw of height %d is %+v", height, d)
		}
		for _, p := range d.Participants {
			expected[p.Key.String()] += float64(p.Weight) / float64(d.TotalWeight)
		}
		drawn[d.Order[0].Key.String()]++
		won[d.Winner.Key.String()]++
	}
	for _, p := range players {
		t.Logf("guest with balance %s: expected %.1f, drawn %v, won %v of %d", p.balance, expected[p.key], drawn[p.key], won[p.key], measuredDraws)
	}
	if p := chiSquarePValue(expected, drawn); p < minPValue {
		t.Errorf("drawn: %v, expected %v: the p-value is %g", drawn, expected, p)
	}
	if !slices.ContainsFunc(players, func(p *guestPlayer) bool { return won[p.key] > 0 }) {
		t.Errorf("no guest has won: %v", won)
	}
}

// chiSquarePValue is the p-value of Pearson's chi-square test.
func chiSquarePValue(expected, observed map[string]float64) float64 {
	sum := 0.0
	for who, e := range expected {
		sum += (observed[who] - e) * (observed[who] - e) / e
	}
	return mathext.GammaIncRegComp(float64(len(expected)-1)/2, sum/2) // the survival function of chi-square
}

// checkWinnersShown checks that a console showed the winner of each block since the session
// started, exactly once and in order.
func checkWinnersShown(t *testing.T, c *client.Client, p *guestPlayer) {
	t.Helper()
	var shown []string
	await.NoError(t, "the console shows the measured draws", func() error {
		if shown = p.winners(); uint64(len(shown)) < measuredDraws {
			return fmt.Errorf("it shows %d", len(shown))
		}
		return nil
	})
	blocks, err := c.Blocks(context.Background(), client.BlocksArgs{Limit: message.MaxBlocks})
	if err != nil {
		t.Fatal(err)
	}
	var won []string
	for _, b := range blocks.Blocks {
		name := b.Name
		if b.Guest {
			name = b.Validator.String()
		}
		if name == p.key {
			name += " (you!)"
		}
		won = append(won, name)
	}
	begin := 0 // the chain is older than the session
	for begin+len(shown) < len(won) && !slices.Equal(won[begin:begin+len(shown)], shown) {
		begin++
	}
	if len(shown) > len(won) || !slices.Equal(won[begin:begin+len(shown)], shown) {
		t.Errorf("the guest with balance %s saw the winners %v, want %v", p.balance, shown, won)
	}
	for _, b := range blocks.Blocks {
		if b.Guest && (b.BPM < 60 || b.BPM > 100) {
			t.Errorf("block %d of guest %s has the BPM %d", b.Index, b.Validator.Short(), b.BPM)
		}
	}
}
