package page_test

import (
	"encoding/csv"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// guestDraw is a network of one validator, whose guests a test controls.
type guestDraw struct {
	t      *testing.T
	node   *inprocess.Node
	api    *client.Client
	guests []message.Guest // all that have entered
}

// startGuestDraw starts a network that makes blocks quickly while it has guests, and slowly otherwise.
func startGuestDraw(t *testing.T, edits ...specEdit) *guestDraw {
	t.Helper()

	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Spec.Builder.When = "idle >= duration('500ms')"
	design.Spec.Consensus.MinBlockInterval = &metav1.Duration{Duration: 60 * time.Millisecond}
	for _, edit := range edits {
		edit(&design.Spec)
	}

	node := inprocess.Start(t, design, 0).Nodes[0]

	return &guestDraw{t: t, node: node, api: node.Dial()}
}

func (d *guestDraw) url() string { return "http://" + d.node.Addresses().API + "/" }

// enter adds a guest for each balance, and returns them when they are in the draw.
func (d *guestDraw) enter(balances ...int) []message.Guest {
	d.t.Helper()

	before := d.status().Guests
	entered := d.join(balances...)
	d.awaitGuests(before + len(balances))

	return entered
}

// join is like enter, but does not wait for the draw.
func (d *guestDraw) join(balances ...int) []message.Guest {
	d.t.Helper()

	entered := make([]message.Guest, len(balances))
	for i, balance := range balances {
		args := map[string]any{"balance": balance, "bpm": 70, "lease": true}
		if err := d.api.Do(d.t.Context(), message.OpJoin, args, &entered[i]); err != nil {
			d.t.Fatal(err)
		}
	}
	d.guests = append(d.guests, entered...)

	return entered
}

func (d *guestDraw) leave(guests []message.Guest) {
	d.t.Helper()

	before := d.status().Guests
	for _, guest := range guests {
		if err := d.api.Do(d.t.Context(), message.OpLeave, map[string]any{"token": guest.Token}, nil); err != nil {
			d.t.Fatal(err)
		}
	}
	d.awaitGuests(before - len(guests))
}

func (d *guestDraw) status() message.Status {
	d.t.Helper()

	s, err := d.api.Status(d.t.Context())
	if err != nil {
		d.t.Fatal(err)
	}
	return s
}

func (d *guestDraw) awaitGuests(count int) {
	d.t.Helper()

	await.NoError(d.t, fmt.Sprint(count, " guests are in the draw"), func() error {
		if n := d.status().Guests; n != count {
			return fmt.Errorf("there are %d", n)
		}
		return nil
	})
}

// play waits for more blocks, and returns the height.
func (d *guestDraw) play(blocks uint64) uint64 {
	d.t.Helper()

	end := d.status().Height + blocks
	await.NoError(d.t, fmt.Sprint("block ", end), func() error {
		if height := d.status().Height; height < end {
			return fmt.Errorf("the height is %d", height)
		}
		return nil
	})
	return end
}

// winsOnChain returns the wins of guests in a range of blocks by their balance, without zeros.
func (d *guestDraw) winsOnChain(first, last int) map[int]int {
	d.t.Helper()

	winners, err := d.api.Winners(d.t.Context(), int(d.status().Height)+100)
	if err != nil {
		d.t.Fatal(err)
	}

	wins := map[int]int{}
	for _, w := range winners {
		for _, guest := range d.guests {
			if w.Key == guest.Session && int(w.Height) >= first && int(w.Height) <= last {
				wins[int(guest.Balance)]++
			}
		}
	}
	return wins
}

// checkResult compares a result that has stopped with the chain, in the box and in the file. It returns the last block.
func (d *guestDraw) checkResult(p *tab) (last int) {
	d.t.Helper()

	box := p.awaitText(`Wins by balance\s+(?:Kept|Ended) at block ([\d,]+)(.*?)(Who wins|Next block|Quorum)`)
	first, last := 1, integerOf(d.t, box[1])
	if match := regexp.MustCompile(`from block ([\d,]+)`).FindStringSubmatch(box[2]); match != nil {
		first = integerOf(d.t, match[1])
	}

	inBox, inFile := map[int]int{}, map[int]int{}
	for _, bar := range regexp.MustCompile(`Balance (\d+)\s+([\d,]+) won`).FindAllStringSubmatch(box[2], -1) {
		inBox[integerOf(d.t, bar[1])] = integerOf(d.t, bar[2])
	}
	for _, row := range p.savedResult()[1:] {
		inFile[integerOf(d.t, row[1])] += integerOf(d.t, row[3])
	}

	want := d.winsOnChain(first, last)
	for place, got := range map[string]map[int]int{"box": inBox, "file": inFile} {
		maps.DeleteFunc(got, func(_, wins int) bool { return wins == 0 })
		if !maps.Equal(got, want) {
			d.t.Errorf("the %s has the wins %v for the blocks %d to %d, and the chain %v", place, got, first, last, want)
		}
	}
	return last
}

// integerOf parses a number of the English page.
func integerOf(t *testing.T, text string) int {
	t.Helper()

	n, err := strconv.Atoi(strings.ReplaceAll(text, ",", ""))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// savedResult clicks "Save CSV", and returns the rows of the file.
func (p *tab) savedResult() [][]string {
	p.t.Helper()

	p.must(`URL.createObjectURL = (blob) => {
		window.saved = blob;
		return "";
	};
	HTMLAnchorElement.prototype.click = function () {
		if (!this.download) HTMLElement.prototype.click.call(this);
	};`, nil)
	p.click("Save CSV")

	var text string
	p.must(`return saved.text()`, &text)
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		p.t.Fatalf("the file is %q: %v", text, err)
	}
	return rows
}

// watchAudit sets window.counted to the draws of the last but one audit that the page has received. The page asks
// again only after it has handled a response, and a kept result does not show that.
const watchAudit = `
	const send = WebSocket.prototype.send;
	let newest = 0;
	const watch = ({ data }) => {
		const draws = data.match(/"draws":(\d+)/)?.[1];
		if (draws) [window.counted, newest] = [newest, Number(draws)];
	};

	window.counted = 0;
	WebSocket.prototype.send = function (text) {
		this.addEventListener("message", watch);
		send.call(this, text);
	};`

// awaitAudit waits until the page has counted the draw of a height.
func (p *tab) awaitAudit(height uint64) {
	p.t.Helper()

	p.awaitText("Height")
	p.must(`if (window.counted === undefined) {`+watchAudit+`}`, nil)
	p.await(fmt.Sprint("the page counts draw ", height), fmt.Sprint("window.counted >= ", height))
}

// setHidden tells the page that its tab has gone to the background, or has returned.
func (p *tab) setHidden(isHidden bool) {
	p.t.Helper()
	p.must(fmt.Sprintf(`
		Object.defineProperty(document, "hidden", { value: %t, configurable: true });
		document.dispatchEvent(new Event("visibilitychange"));`, isHidden), nil)
}

// The node forgets the first guests when the last one enters the empty draw.
func TestContinueLosesNoDraws(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.resize(screens[0])
	p.open(d.url())
	first := d.enter(100, 10)
	p.awaitText("Keep result")
	p.countActions()
	p.doubleClick("Keep result", "Kept at block")
	kept := d.checkResult(p)

	d.play(15)
	d.leave(first)
	p.awaitAudit(d.status().Height)
	d.enter(50)
	end := d.play(5)
	p.awaitAudit(end)
	if last := d.checkResult(p); last != kept {
		t.Errorf("the result that was kept at block %d ends at block %d", kept, last)
	}

	p.singleClick(p.locate("Continue"))
	p.singleClick(p.locate("Keep result"))
	if last := d.checkResult(p); last < int(end) {
		t.Errorf("the continued result ends at block %d, want at least %d", last, end)
	}
}

func TestResultEndsBeforeMissedDraws(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.resize(screens[0])
	p.open(d.url())
	first := d.enter(100, 10)
	p.awaitAudit(d.play(5))

	p.open("about:blank")
	d.play(15)
	d.leave(first)
	d.enter(50)
	end := d.play(5)

	p.open(d.url())
	p.awaitAudit(end)
	p.must(`[...document.querySelectorAll("button")].find((e) => e.innerText === "Keep result").click()`, nil) // unless it has ended
	d.checkResult(p)
	if t.Failed() {
		return
	}
	p.checkProjectors("result-ended")

	p.singleClick(p.locate("Begin a new result"))
	p.singleClick(p.locate("Keep result"))
	if last := d.checkResult(p); last < int(end) {
		t.Errorf("the new result ends at block %d, want at least %d", last, end)
	}
}

func TestHiddenTabKeepsTheWholeResult(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url())
	class := d.enter(100, 100, 100, 10)
	p.awaitAudit(d.play(75))

	p.setHidden(true)
	end := d.play(15)
	d.leave(class)
	p.setHidden(false)

	if last := d.checkResult(p); last < int(end) {
		t.Errorf("the result ends at block %d, but the class stayed until block %d", last, end)
	}
}

func TestResultSurvivesAnotherNetwork(t *testing.T) {
	t.Parallel()

	p, first, second := newTab(t), startGuestDraw(t), startGuestDraw(t)
	x := newProxy(t, first.node.Addresses().API)
	p.open(x.url)
	class := first.enter(100, 10)
	p.singleClick(p.locate("Keep result"))
	kept := first.checkResult(p)
	first.leave(class)

	x.set(second.node.Addresses().API, nil)
	p.open(x.url)
	class = second.enter(30)
	p.singleClick(p.locate("Keep result"))
	second.checkResult(p)
	second.leave(class)

	x.set(first.node.Addresses().API, nil)
	p.open(x.url)
	p.awaitText(`Balance 100`)
	if last := first.checkResult(p); last != kept {
		t.Errorf("the result that was kept at block %d ends at block %d", kept, last)
	}
}

// A notice that closes moves the strip under the pointer.
func TestRestingPointerDoesNotPauseTheStrip(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.resize(screens[0])
	p.open(d.url())
	d.enter(100)
	p.await("the strip is shown", `document.querySelector(".strip li")`)

	var at point
	p.must(`
		const strip = document.querySelector(".strip");
		const box = strip.getBoundingClientRect();
		strip.style.visibility = "hidden";
		return { X: box.x + box.width / 2, Y: box.y + box.height / 2 };`, &at)
	p.call("Input.dispatchMouseEvent", map[string]any{"type": "mouseMoved", "x": at.X, "y": at.Y}, nil)
	p.must(`document.querySelector(".strip").style.visibility = ""`, nil)
	p.await("the pointer is over the strip", `document.querySelector(".strip:hover")`)

	end := d.play(5)
	p.await("the strip shows new blocks", fmt.Sprintf(`document.querySelector(".strip .newest span").innerText >= %d`, end))

	p.call("Input.dispatchMouseEvent", map[string]any{"type": "mouseMoved", "x": at.X + 5, "y": at.Y}, nil)
	p.await("a pointer that moves pauses the strip", `document.querySelector(".paused")`)
}

func TestStoredResultOfOneNetworkOpens(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url())
	p.awaitText("Height")

	// Version 0.8 stored this.
	p.must(fmt.Sprintf(`
		const guests = [{ session: "ab".repeat(32), balance: 100, heights: 9, expected: 6, observed: 7, won: 7 }];
		localStorage["posnet/tally/"] = JSON.stringify({ network: "%s", height: 9, guests, peak: 0, isKept: true });`,
		d.status().NetworkID), nil)
	p.reload()
	p.awaitText(`Kept at block 9\..*Balance 100\s+7 won`)
}
