package page_test

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// student is a phone behind a balancer. Its page follows alice at first, and its next connection goes to bob.
type student struct {
	*tab
	*balancer
	t                 *testing.T
	draw              *guestDraw // as alice sees it
	alice, bob, carol *inprocess.Node
}

// A lease belongs to one node, but each connection can reach another one.
func TestGuestBehindBalancer(t *testing.T) {
	t.Parallel()

	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:3]
	design.Spec.Builder.When = "idle >= duration('300ms')" // a guest drops out two blocks after it has left
	design.Spec.Consensus.MinBlockInterval = &metav1.Duration{Duration: 150 * time.Millisecond}
	nodes := inprocess.Start(t, design, 0).Nodes

	for _, scenario := range []struct {
		name string
		run  func(*student)
	}{
		{"reload and second tab", (*student).staysOneGuest},
		{"lost response", (*student).retriesAtTheSameNode},
		{"refusal", (*student).triesAnotherNodeAfterRefusal},
		{"silent connection", (*student).replacesSilentConnection},
		{"node is away", (*student).waitsForTheNode},
		{"node is away after a lost response", (*student).waitsForTheNodeOfTheAttempt},
		{"tabs enter at two nodes", (*student).endsTheSurplusLease},
		{"stored by release 0.10", (*student).keepsWhatAnOldPageStored},
		{"restart", (*student).entersAgainAfterRestart},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			s := &student{t: t, balancer: newBalancer(t, nodes), tab: newTab(t), alice: nodes[0], bob: nodes[1], carol: nodes[2]}
			s.draw = &guestDraw{t: t, node: s.alice, api: s.alice.Dial()}
			s.draw.awaitGuests(0)

			s.resize(phoneScreen)
			s.offer(s.alice)
			s.open(s.url + "#/join")
			s.locate("Enter the draw")
			s.offer(s.bob)

			scenario.run(s)
		})
	}
}

func (s *student) offerAll() { s.offer(s.alice, s.bob, s.carol) }

// enter returns the name of the guest.
func (s *student) enter() string {
	s.t.Helper()

	s.click("Enter the draw")
	return s.awaitText(ownGuest)[1]
}

func (s *student) enterAndLoseResponse() {
	s.t.Helper()

	s.setNextEntry(entryLosesResponse)
	s.click("Enter the draw")
	s.awaitText("no connection")
}

// renew renews the lease, as the page does by itself every 15 seconds.
func (s *student) renew(bpm string) {
	s.t.Helper()

	s.fill("bpm", bpm)
	s.click("Change")
	s.awaitText("your heart rate, " + bpm + "|no longer in the draw")
	s.await("the node has responded", `!document.querySelector("button[aria-busy=true]")`)
	s.checkLeaseLasts()
}

func (s *student) checkLeaseLasts() {
	s.t.Helper()

	var offersEntry bool
	if s.must(`return document.body.innerText.includes("Enter the draw")`, &offersEntry); offersEntry {
		s.t.Fatal("the page offers a second entry")
	}
}

// skip moves the clock of the page forward, until its next reload.
func (s *student) skip(d time.Duration) {
	s.t.Helper()
	s.must(fmt.Sprintf(`const before = Date.now; Date.now = () => before() + %d;`, d.Milliseconds()), nil)
}

func (s *student) staysOneGuest() {
	name := s.enter()

	// An open connection outlasts the readiness of its node.
	s.offer(s.alice, s.carol)
	s.renew("81")
	s.awaitText(ownGuest)

	s.reload()
	s.awaitSearch()
	s.offerAll()
	s.awaitText("You are in the draw.*" + name)

	second := newTab(s.t)
	second.open(s.url + "#/join")
	second.awaitText("You are in the draw.*" + name)

	// The wish to leave waits for the right node, too.
	s.remove(s.bob)
	second.click("Leave the draw")
	s.awaitSearch()
	s.checkLeaseLasts()
	s.offerAll()
	s.awaitText("You left the draw")
	s.draw.awaitGuests(0)
	s.checkLeases("bob")
}

func (s *student) retriesAtTheSameNode() {
	s.enterAndLoseResponse()

	// A busy node has not looked for the first lease.
	s.setNextEntry(entryMeetsBusyNode)
	s.click("Enter the draw")
	s.awaitText("The node refuses")

	s.remove(s.bob)
	s.offer(s.alice, s.carol)
	s.reload()
	s.click("Enter the draw")
	s.awaitSearch()
	s.offerAll()
	s.awaitText(ownGuest)
	s.checkLeases("bob")
}

func (s *student) triesAnotherNodeAfterRefusal() {
	s.setNextEntry(entryMeetsBusyNode)
	s.click("Enter the draw")
	s.awaitText("The node refuses")

	s.offer(s.carol)
	s.setNextEntry(entryMeetsFullDraw)
	s.click("Enter the draw")
	s.awaitText("The draw is full")

	s.offer(s.alice)
	s.enter()
	s.checkLeases("alice")
}

func (s *student) replacesSilentConnection() {
	s.enter()

	s.offerAll()
	s.holdRequests(`"op":"leave"`)
	s.must(`window.realTimeout = setTimeout; window.setTimeout = (f, delay) => realTimeout(f, Math.min(delay, 500));`, nil)
	s.click("Leave the draw")
	s.await("the page repeats the request", "held.length > 1")

	s.must(`window.setTimeout = realTimeout`, nil)
	s.releaseRequests()
	s.awaitText("You left the draw")
	s.draw.awaitGuests(0)
}

func (s *student) waitsForTheNode() {
	s.enter()
	s.skip(3 * time.Minute)
	s.renew("81")

	s.offerAll()
	s.remove(s.bob)
	s.awaitText("Checking.*validator bob")
	s.keepPicture("host-away")

	// The five minutes count from the renewal.
	s.skip(3 * time.Minute)
	s.awaitSearch()
	s.checkLeaseLasts()

	s.skip(3 * time.Minute)
	s.awaitText("Enter the draw.*You are no longer in the draw")
	s.assertNoText("validator bob")
	s.keepPicture("host-lost")

	s.offer(s.carol)
	s.enter()
	s.checkLeases("bob", "carol")
}

func (s *student) waitsForTheNodeOfTheAttempt() {
	s.enterAndLoseResponse()

	s.offer(s.carol)
	s.skip(3 * time.Minute)
	s.click("Enter the draw")
	s.awaitText("Entering.*validator bob")
	s.keepPicture("host-away-entering")
	s.checkLeases("bob")

	s.skip(3 * time.Minute)
	s.awaitText(ownGuest)
	s.checkLeases("bob", "carol")
}

// Each tab can store its attempt before it learns of the other one.
func (s *student) endsTheSurplusLease() {
	s.holdRequests(`"lease"`)
	s.click("Enter the draw")
	s.await("the first tab enters", "held.length > 0")
	s.must(`localStorage.removeItem("posnet/attempt/")`, nil)

	s.offer(s.carol)
	second := newTab(s.t)
	second.open(s.url + "#/join")
	second.click("Enter the draw")
	second.awaitText(ownGuest)

	s.offerAll()
	s.releaseRequests()
	s.await("the first tab has its response", `!document.querySelector("button[aria-busy=true]")`)
	s.checkLeases("bob", "carol")

	s.draw.play(3)
	s.draw.awaitGuests(1)
	second.awaitText("You are in the draw.*" + s.awaitText(ownGuest)[1])
}

// That release stored no name of a node.
func (s *student) keepsWhatAnOldPageStored() {
	s.must(`
		const client = await (await import("./client.js")).connect();
		const { networkId: network } = await client.call("status");
		const key = "k".repeat(32);
		const lease = await client.call("join", { balance: 7, bpm: 70, lease: true, idempotencyKey: key });

		localStorage["posnet/attempt/"] = JSON.stringify([{ key, network }]);
		sessionStorage.oldGuest = JSON.stringify([{ lease, balance: 7, hasLeft: false, session: lease.session, network }]);`, nil)
	s.reload()
	name := s.enter()
	s.checkLeases("bob")

	s.must(`localStorage.clear(); localStorage.test = sessionStorage.test; localStorage["posnet/guest/"] = sessionStorage.oldGuest;`, nil)
	s.reload()
	s.awaitText("You are in the draw.*" + name)

	s.offer(s.carol)
	s.click("Leave the draw")
	s.awaitText("You left the draw")
	s.draw.awaitGuests(0)
}

func (s *student) entersAgainAfterRestart() {
	s.enter()

	s.offerAll()
	s.bob.Stop()
	s.awaitSearch()
	s.checkLeaseLasts()

	s.bob.Start()
	s.awaitText("Enter the draw.*You are no longer in the draw")
	s.draw.awaitGuests(0)

	s.offer(s.carol)
	s.enter()
	s.checkLeases("bob", "carol")
}
