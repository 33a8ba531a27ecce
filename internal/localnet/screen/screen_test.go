package screen

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var updateGolden = flag.Bool("update", false, "update the golden files")

var startTime = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// newModel returns a screen before the first snapshot.
func newModel(control Control) Model { return New("alpha", "./.posnet/alpha", control, startTime) }

type testValidator struct {
	name  string
	stake int64
	won   int64
}

// snapshot returns the state of a network.
func snapshot(height int64, members ...testValidator) *watch.Snapshot {
	s := &watch.Snapshot{
		Network: watch.Network{ID: types.Hash{1}, Manifest: &v1alpha1.PosNetwork{}},
		Time:    startTime.Add(2 * time.Minute), Head: message.Status{Step: "idle", PoolSize: 2, Totals: message.Totals{Records: 412}},
		Fairness: &message.Fairness{Draws: uint64(height), PValue: 0.43, Fair: true}, Shares: map[string]watch.Share{},
		Drawn: map[string]float64{},
	}
	s.Manifest.Name = "alpha"
	s.Manifest.Spec.Console = v1alpha1.Console{Enabled: true, Guests: true}
	s.Manifest.Spec.Faucet.Enabled = ptr.To(true)
	s.Manifest.Spec.Faucet.MaxAmount = 1000
	s.Manifest.Spec.Builder.When = "pool.size >= 1"
	st := &s.Status
	st.Phase, st.Height = v1alpha1.PhaseRunning, height
	st.Fairness = &v1alpha1.Fairness{PValue: "0.99", Fair: true} // of another statistical test
	if height > 0 {
		st.HeadTime = &metav1.Time{Time: startTime.Add(118 * time.Second)}
	}
	for _, m := range members {
		st.TotalStake += m.stake
	}
	st.OnlineStake, st.FaultMargin = st.TotalStake, st.TotalStake-(2*st.TotalStake/3+1)
	for i, m := range members {
		api := fmt.Sprintf("127.0.0.1:%d", 9000+i)
		s.Nodes = append(s.Nodes, watch.Node{Target: poll.Target{Name: m.name, Address: api}, API: api, PID: 4000 + i})
		st.ValidatorStatuses = append(st.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: m.name, Address: api, Stake: m.stake, EffectiveStake: m.stake, Online: true, Height: height, Won: m.won,
		})
		share := watch.Share{Expected: float64(m.stake) / float64(st.TotalStake), Wins: uint64(m.won)}
		if height > 0 {
			share.Won = float64(m.won) / float64(height)
		}
		s.Shares[m.name] = share
		s.Drawn[m.name] = share.Won
	}
	s.Nodes[0].Console, s.Nodes[0].Metrics = "127.0.0.1:9090", "127.0.0.1:9464"
	st.Endpoints.API = "ws://127.0.0.1:9000/ws"
	for h := height; h > max(height-10, 0); h-- {
		st.Winners = append(st.Winners, v1alpha1.Winner{
			Height: h, Validator: members[int(h)%len(members)].name, Hash: types.SumHash([]byte{byte(h)}).String(),
			Round: h % 7 / 6, Time: metav1.Time{Time: startTime.Add(time.Duration(118-2*(height-h)) * time.Second)}, Records: 1 + h%3,
		})
	}
	return s
}

func quickstart(height int64) *watch.Snapshot {
	return snapshot(height, testValidator{"alice", 40, height * 38 / 100}, testValidator{"bob", 30, height * 33 / 100},
		testValidator{"carol", 20, height * 21 / 100}, testValidator{"dave", 10, height * 8 / 100})
}

func sendMessages(m Model, messages ...tea.Msg) Model {
	for _, msg := range messages {
		next, _ := m.Update(msg)
		m = next.(Model)
	}
	return m
}

func keyPress(text string) tea.KeyPressMsg { return tea.KeyPressMsg{Code: []rune(text)[0], Text: text} }

func manyValidators(n int) *watch.Snapshot {
	var members []testValidator
	for i := range n {
		members = append(members, testValidator{fmt.Sprintf("validator-with-a-name-%d", i), 1 << (i % 54), int64(i)})
	}
	return snapshot(4950, members...)
}

// punished returns a network with staking, in which carol is jailed and dave is banned.
func punished() *watch.Snapshot {
	s := quickstart(128)
	s.Manifest.Spec.Staking = &v1alpha1.Staking{}
	s.Status.TotalStake = 70
	s.Status.OnlineStake = 70
	s.Status.FaultMargin = 23

	list := s.Status.ValidatorStatuses
	list[0].Staking = v1alpha1.ValidatorStaking{State: v1alpha1.ValidatorActive, DelegatedStake: 12}
	list[1].Staking = v1alpha1.ValidatorStaking{State: v1alpha1.ValidatorActive}
	list[2].Staking = v1alpha1.ValidatorStaking{State: v1alpha1.ValidatorJailed, DelegatedStake: 3, JailedUntil: 170}
	list[3].Staking = v1alpha1.ValidatorStaking{State: v1alpha1.ValidatorBanned}
	list[2].EffectiveStake = 0
	list[3].EffectiveStake = 0

	return s
}

func TestScreens(t *testing.T) {
	t.Setenv("POSNET_DIR", ".posnet") // otherwise, a network at the root of the clone changes the advised commands

	size := func(w, h int) tea.Msg { return tea.WindowSizeMsg{Width: w, Height: h} }
	otherPort := quickstart(128)
	otherPort.Nodes[0].API, otherPort.Nodes[0].Address = "192.0.2.1:9700", "127.0.0.1:9700" // of --host 0.0.0.0
	guests := quickstart(1000)
	guests.Head.Guests, guests.Others = 3, watch.Share{Expected: 0.4, Won: 0.38, Wins: 380}
	guests.Drawn = map[string]float64{"alice": 0.25, "bob": 0.17, "carol": 0.11, "dave": 0.06}
	degraded := quickstart(128)
	degraded.Status.Phase, degraded.Head.Round, degraded.Head.Step = v1alpha1.PhaseDegraded, 2, "propose"
	degraded.Status.ValidatorStatuses[1].Online = false
	degraded.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDegraded, Status: "True", Message: "bob is offline"}}
	hibernated := quickstart(128)
	hibernated.Status.Phase, hibernated.Head.Step = v1alpha1.PhaseHibernated, ""
	tested := quickstart(128)
	tested.Head.Faults = &message.FaultStatus{Test: "one-away", SecondsLeft: 18, Links: []message.LinkFault{{Validator: "dave", Disconnected: true}}}
	stopped := quickstart(128)
	stopped.Status.OnlineStake, stopped.Status.FaultMargin = 80, 13
	stopped.Nodes[2].Stopped, stopped.Status.ValidatorStatuses[2].Online = true, false
	unfair := quickstart(128)
	unfair.Fairness.PValue, unfair.Fairness.Fair = 1.2e-06, false
	fullNode := quickstart(128)
	fullNode.Status.FullNodes, fullNode.Status.ValidatorStatuses[3].FullNode = 1, true
	fullNode.Status.ValidatorStatuses[3].EffectiveStake = 0
	starting := quickstart(0)
	starting.Starting, starting.Status.ValidatorStatuses[3].Online = true, false
	noFaucet := quickstart(128)
	noFaucet.Manifest.Spec.Faucet.Enabled = ptr.To(false)
	halted := quickstart(128)
	halted.Nodes[0].Stopped = true
	halted.Status.ValidatorStatuses[0].Online = false
	halted.Status.Phase = v1alpha1.PhaseHalted
	halted.Status.OnlineStake = 60
	halted.Status.FaultMargin = 0
	halted.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionQuorumLost, Status: "True",
		Message: "validators with 60 of a total stake of 100 are online, but more than two thirds are required"}}
	shifted := quickstart(133)
	shifted.Status.ValidatorStatuses[0].EffectiveStake = 30
	shifted.Status.ValidatorStatuses[1].EffectiveStake = 40
	shifted.Polled = &nodemonitor.Snapshot{
		Validators: &message.Validators{Validators: []message.Validator{{Name: "bob", Missed: 4}}},
	}
	reverted := quickstart(128)
	reverted.Head.LastRevert = &message.Revert{Checkpoint: "prepared", Height: 125}
	ignoredRegions := quickstart(128)
	ignoredRegions.Manifest.Spec.Validators = []v1alpha1.Validator{{Name: "alice", Region: "us-east"}}
	for i, region := range []string{"us-east", "europe", "japan", "south-africa"} {
		ignoredRegions.Status.ValidatorStatuses[i].Region = region
	}
	ignoredRegions.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: "False", Reason: conditions.ReasonRegionsIgnored, Message: "bob ignores the regions"},
	}
	warning := logs.Warning{Node: "bob", Text: "the link to carol is down error=EOF"}

	tests := []struct {
		name     string
		messages []tea.Msg
	}{
		{"80x24", []tea.Msg{size(80, 24), quickstart(128)}},
		{"120x40", []tea.Msg{size(120, 40), quickstart(128)}},
		{"40x15", []tea.Msg{size(40, 15), quickstart(128)}},
		{"80x24-hibernated", []tea.Msg{size(80, 24), hibernated}},
		{"80x24-starting", []tea.Msg{size(80, 24)}},
		{"80x24-partly-started", []tea.Msg{size(80, 24), starting}},
		{"80x24-genesis", []tea.Msg{size(80, 24), unused(quickstart(0))}},
		{"80x24-few-draws", []tea.Msg{size(80, 24), quickstart(49)}},
		{"80x24-staking", []tea.Msg{size(80, 24), punished()}},
		{"80x24-guests", []tea.Msg{size(80, 24), guests}},
		{"80x24-degraded", []tea.Msg{size(80, 24), degraded, warning}},
		{"80x24-halted", []tea.Msg{size(80, 24), halted}},
		{"80x24-reverted", []tea.Msg{size(80, 24), reverted}},
		{"80x24-restore", []tea.Msg{size(80, 24), quickstart(128), keyPress("R"), warning}},
		{"120x40-history", []tea.Msg{size(120, 40), quickstart(128), warning, shifted}},
		{"80x24-full-node", []tea.Msg{size(80, 24), fullNode}},
		{"80x24-ignored-regions", []tea.Msg{size(80, 24), ignoredRegions}},
		{"80x24-test", []tea.Msg{size(80, 24), tested}},
		{"80x24-stopped", []tea.Msg{size(80, 24), stopped, keyPress("j"), keyPress("j"), keyPress("j")}},
		{"80x24-long-error", []tea.Msg{size(80, 24), quickstart(128), logs.Warning{Node: "alpha", Error: true,
			Text: "alpha.yaml: spec.ledger.blockReward was 1 and is now 7: revert this, or start a new chain with posnet reset; the network is unchanged"}}},
		{"80x24-event", []tea.Msg{size(80, 24), quickstart(128), logs.Warning{Node: "alpha", Text: "applied alpha.yaml", Info: true}}},
		{"80x24-warning-expired", []tea.Msg{size(80, 24), unfair, warning, tick(startTime.Add(3 * time.Minute))}},
		{"80x24-many-validators", []tea.Msg{size(80, 24), manyValidators(100), keyPress("j"), keyPress("j")}},
		{"80x24-help", []tea.Msg{size(80, 24), quickstart(128), keyPress("?")}},
		{"80x24-help-no-faucet", []tea.Msg{size(80, 24), noFaucet, keyPress("?")}},
		{"120x40-help-other-port", []tea.Msg{size(120, 40), otherPort, keyPress("?")}},
		{"40x15-help", []tea.Msg{size(40, 15), quickstart(128), keyPress("?")}},
		{"200x50-many-validators-end", []tea.Msg{size(200, 50), manyValidators(60), tea.KeyPressMsg{Code: tea.KeyPgDown}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := sendMessages(newModel(nil), tt.messages...)
			checkGolden(t, "testdata/"+tt.name+".txt", ansi.Strip(m.render()))
		})
	}
}

// checkGolden compares a text with a golden file. The flag -update writes the file.
func checkGolden(t *testing.T, path, got string) {
	t.Helper()
	var lines []string
	for _, line := range strings.Split(got, "\n") {
		lines = append(lines, strings.TrimRight(line, " "))
	}
	got = strings.Join(lines, "\n") + "\n"
	if *updateGolden {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("the screen is\n%s\nwant\n%s", got, want)
	}
}

// TestScreenFits checks that the screen has one line per row of the terminal, and that no line is
// wider than the terminal.
func TestScreenFits(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		width, height := rapid.IntRange(1, 200).Draw(rt, "width"), rapid.IntRange(1, 60).Draw(rt, "height")
		snap := manyValidators(rapid.IntRange(1, 100).Draw(rt, "validators"))
		snap.Head.Guests = rapid.IntRange(0, 1).Draw(rt, "guests")
		if rapid.Bool().Draw(rt, "new") {
			unused(snap).Status.Height = 0
		}
		keys := rapid.SliceOfN(rapid.SampledFrom([]string{"j", "k", "?", "m", "R"}), 0, 20).Draw(rt, "keys")
		m := sendMessages(newModel(nil), snap, tea.WindowSizeMsg{Width: width, Height: height})
		for _, k := range keys {
			m = sendMessages(m, keyPress(k))
		}
		if rapid.Bool().Draw(rt, "warning") {
			m = sendMessages(m, logs.Warning{Node: "a", Text: strings.Repeat("long ", 50)})
		}
		lines := strings.Split(m.render(), "\n")
		if len(lines) != height {
			rt.Fatalf("%d lines on a terminal with %d rows:\n%s", len(lines), height, m.render())
		}
		for _, line := range lines {
			if w := ansi.StringWidth(line); w > width {
				rt.Fatalf("a line of %d columns on a terminal with %d columns: %q", w, width, ansi.Strip(line))
			}
		}
	})
}

func TestAgesFollowAnAdvance(t *testing.T) {
	advanced := quickstart(5)
	advanced.Head.AdvancedSeconds = 3600

	m := sendMessages(newModel(nil), advanced)
	if age := m.blockAge(m.now.Add(time.Hour - time.Minute)); age != time.Minute {
		t.Errorf("the age is %v", age)
	}
}

func TestQuitKeys(t *testing.T) {
	for _, k := range []tea.KeyPressMsg{keyPress("q"), {Code: 'c', Mod: tea.ModCtrl}} {
		_, cmd := newModel(nil).Update(k)
		if cmd == nil {
			t.Fatalf("%s does nothing", k)
		}
		if _, quits := cmd().(tea.QuitMsg); !quits {
			t.Errorf("%s does not stop the program", k)
		}
	}
}

func TestAdviceIsNotCutOff(t *testing.T) {
	advice := "banned forever for double signing: dave; " + nodestatus.PenaltyRemedy
	s := punished()
	s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionValidatorBanned, Status: "True", Message: advice}}

	text := ansi.Strip(sendMessages(newModel(nil), tea.WindowSizeMsg{Width: 80, Height: 24}, s).render())
	for _, want := range []string{advice, "dave banned", "LATEST BLOCKS"} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("the screen lacks %q:\n%s", want, text)
		}
	}
}
