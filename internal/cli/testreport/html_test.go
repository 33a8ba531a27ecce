package testreport

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func at(second int) *metav1.MicroTime { return &metav1.MicroTime{Time: time.Unix(int64(second), 0)} }

func event(second int, node, kind string) v1alpha1.TestEvent {
	return v1alpha1.TestEvent{Time: *at(second), Height: int64(second), Node: node, Kind: kind}
}

// tenSeconds returns a failed run of one step with three nodes, and a sample for each second.
func tenSeconds(step v1alpha1.TestStep, events ...v1alpha1.TestEvent) *Run {
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Steps: []v1alpha1.TestStep{step}}}
	test.Status = v1alpha1.PosTestStatus{
		Verdict: v1alpha1.VerdictFailed,
		Steps: []v1alpha1.TestStepStatus{
			{Name: "a", Verdict: v1alpha1.VerdictFailed, RequestTime: *at(0), StartTime: at(0), EndTime: at(10)},
		},
		Nodes:  []v1alpha1.TestedNode{{Name: "alice"}, {Name: "bob"}, {Name: "carol"}},
		Events: events,
	}
	for i := range 10 {
		sample := v1alpha1.TestSample{Time: *at(i + 1), ConnectedStake: 90, TotalStake: 90}
		test.Status.Timeline = append(test.Status.Timeline, sample)
	}
	return &Run{Test: test, Driver: Processes}
}

// writeLog writes the log of a node. record returns the time, the level and the message of each line.
func writeLog(t *testing.T, dir, node string, lines int, record func(int) (time.Time, string, string)) {
	t.Helper()

	var text []byte
	for i := range lines {
		when, level, message := record(i)
		line, _ := json.Marshal(map[string]any{"time": when, "level": level, "msg": message})
		text = append(append(text, line...), '\n')
	}

	if err := os.Mkdir(filepath.Join(dir, node), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, node, "node.log"), text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// The run lasts an hour, with the most validators, steps, faults, checks, samples and events. All validators win in
// every sample, and each character of a text needs five bytes in HTML.
func TestLargestPageIsBelow2MB(t *testing.T) {
	suitetest.FullOnly(t, "the largest report")

	text := func(bytes int) string { return strings.Repeat("&", bytes) }
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Load: &v1alpha1.TestLoad{Rate: 10_000}}}
	s := &test.Status
	s.Cause = text(1024)

	var names []string
	var groups [][]string
	won := map[string]int64{}
	for i := range 100 {
		name := fmt.Sprintf("validator-%017d", i)
		names = append(names, name)
		groups = append(groups, []string{name})
		won[name] = int64(1 + i%7)
		s.Nodes = append(s.Nodes, v1alpha1.TestedNode{Name: name, Staking: v1alpha1.ValidatorStaking{State: "Jailed"}})

		e := event(36*i, name, "jail")
		e.Account, e.Amount = strings.Repeat("a", 64), 1<<53
		s.Events = append(s.Events, e)
	}
	for i := range 200 {
		s.Timeline = append(s.Timeline, v1alpha1.TestSample{
			Time: *at(18*i + 18), Won: won, Offline: names[33*(i%2):][:33], ConnectedStake: int64(i), TotalStake: 200,
		})
	}

	regions := make([]v1alpha1.TestRegionLatency, 38)
	for i := range regions {
		l := &regions[i]
		l.Region = fmt.Sprintf("region-%017d", i)
		l.P50.Duration, l.P99.Duration = 1234*time.Millisecond, 5678*time.Millisecond
	}

	for i := range 50 {
		name := fmt.Sprint(i, text(62))
		test.Spec.Steps = append(test.Spec.Steps, v1alpha1.TestStep{
			Name: name, Stop: names[:33], Partition: groups, Until: text(1024),
			Cut: []v1alpha1.TestCut{{From: names[:50], To: names[50:]}},
		})

		// The first steps are wide enough for labels.
		from, to := 100*min(i, 35)+max(0, i-35), 100*min(i+1, 35)+max(0, i+1-35)
		s.Steps = append(s.Steps, v1alpha1.TestStepStatus{
			Name: name, Verdict: v1alpha1.VerdictPassed, Message: text(1024),
			RequestTime: *at(from), StartTime: at(from), EndTime: at(to), LatencyByRegion: regions,
		})
		for range len(testfault.Kinds) + 6 {
			s.Checks = append(s.Checks, v1alpha1.TestCheck{
				Step: name, Name: "until", Description: text(1024), Evidence: text(512), Time: at(to),
			})
		}
	}

	r := &Run{Test: test, Driver: Processes, Logs: t.TempDir(), Command: &Command{Output: text(64 << 10)}}
	writeLog(t, r.Logs, "alice", 3600, func(i int) (time.Time, string, string) {
		return at(i).Time, "ERROR", text(400)
	})
	writeLog(t, r.Logs, "bob", 1, func(int) (time.Time, string, string) { return at(1).Time, "ERROR", text(500_000) })

	page, err := HTML([]*Run{r})
	t.Log(len(page), "bytes")
	if lanes := strings.Count(string(page), `<path class="blocks"`); err != nil || len(page) >= 2e6 || lanes != 100 {
		t.Errorf("got %d bytes with %d lanes: %v", len(page), lanes, err)
	}
	if !strings.Contains(string(page), "Long texts are shortened") || !strings.Contains(string(page), "ERROR  a") {
		t.Error("the page lacks the note about shortened texts, or the logs")
	}
}

func TestPenalties(t *testing.T) {
	for _, c := range []struct {
		name, events string // at seconds 2, 4 and 6
		final        v1alpha1.ValidatorState
		hasGaps      bool
		want         string
	}{
		{name: "term", events: "jail return", want: "Jailed 2-4"},
		{name: "two terms", events: "jail return jail", final: "Jailed", want: "Jailed 2-4, Jailed 6-10"},
		{name: "ban in jail", events: "jail ban removal", want: "Jailed 2-4, Banned 4-10"},
		{name: "removed in jail", events: "jail removal", want: "Jailed 2-4"},
		{name: "jailed before the test", events: "slash return", want: "Jailed 0-4"},
		{name: "banned before the test", final: "Banned", want: "Banned 0-10"},
		{name: "no penalty", events: "deposit slash removal", final: "Removed"},
		{name: "jail was dropped", events: "return", hasGaps: true},
		{name: "return was dropped", events: "jail", final: "Active", hasGaps: true},
		{name: "ban was dropped", final: "Banned", hasGaps: true},
		{name: "still jailed", events: "jail", final: "Jailed", hasGaps: true, want: "Jailed 2-10"},
	} {
		s := &tenSeconds(v1alpha1.TestStep{}, event(1, "bob", "jail")).Test.Status
		s.Nodes[0].Staking.State = c.final
		for i, kind := range strings.Fields(c.events) {
			s.Events = append(s.Events, event(2*i+2, "alice", kind))
		}
		for c.hasGaps && len(s.Events) < nettest.MaxEvents {
			s.Events = append(s.Events, event(9, "bob", "deposit"))
		}

		var got []string
		for _, p := range penaltiesOf(s, "alice", at(0).Time, at(10).Time) {
			got = append(got, fmt.Sprintf("%s %d-%d", p.state, p.from.Unix(), p.to.Unix()))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestEachFaultHasABand(t *testing.T) {
	for _, k := range testfault.Kinds {
		step := v1alpha1.TestStep{
			Partition: [][]string{nil}, Cut: []v1alpha1.TestCut{{}}, Delay: &v1alpha1.TestDelay{},
		}
		*k.Lists(&step)[0] = []string{"bob"}
		for _, other := range testfault.Kinds {
			if other != k {
				other.Remove(&step)
			}
		}

		labels := newTimeline(tenSeconds(step)).Labels
		if !slices.ContainsFunc(labels, func(l label) bool { return strings.HasPrefix(l.Text, k.Field) }) {
			t.Errorf("%s has no label: %v", k.Field, labels)
		}
	}
}

// A node of an earlier release reports no events, so the begin of its jail term is unknown.
func TestStatusOfEarlierRelease(t *testing.T) {
	r := tenSeconds(v1alpha1.TestStep{}, event(1, "bob", "stopped"))
	r.Test.Status.Nodes[0].Staking.State = v1alpha1.ValidatorJailed
	drawn := func() []string {
		page, err := HTML([]*Run{r})
		if err != nil {
			t.Fatal(err)
		}
		return regexp.MustCompile(`<path class="(stake|quorum|no-quorum|jailed)"`).FindAllString(string(page), -1)
	}

	if got := drawn(); len(got) != 2 {
		t.Errorf("with stakes, got %q, want only the stake and the line of the quorum", got)
	}
	for i := range r.Test.Status.Timeline {
		r.Test.Status.Timeline[i].TotalStake = 0
	}
	if got := drawn(); len(got) > 0 {
		t.Errorf("without stakes, got %q", got)
	}
}

func TestMoment(t *testing.T) {
	r := tenSeconds(v1alpha1.TestStep{Partition: [][]string{{"alice"}}},
		event(2, "bob", "jail"), event(5, "carol", "stopped"), event(7, "bob", "return"))
	s := &r.Test.Status
	s.Timeline[4].Offline = []string{"carol"}
	s.Timeline[4].ConnectedStake = 60
	s.Checks = []v1alpha1.TestCheck{{Name: "always", Result: v1alpha1.CheckViolated, Time: at(5)}}

	// The only error is the last of many lines.
	r.Logs = t.TempDir()
	writeLog(t, r.Logs, "alice", 100, func(i int) (time.Time, string, string) {
		return at(4).Add(time.Duration(i+1) * time.Millisecond), "INFO", fmt.Sprint("line ", i)
	})
	writeLog(t, r.Logs, "carol", 3, func(i int) (time.Time, string, string) {
		return at([]int{5, 6, 11}[i]).Time, "ERROR", fmt.Sprint("disk\x1b", i)
	})

	moments := newTimeline(r).Moments
	m := moments[slices.IndexFunc(moments, func(m moment) bool { return m.IsSelected })]
	got := append([]string{m.Title, m.Violation}, m.Facts...)
	for _, state := range m.States {
		got = append(got, state.Names()+": "+state.Text)
	}
	for _, e := range append(m.Events, m.Logs[maxLogLines-2:]...) {
		got = append(got, e.Class()+" "+e.At+" "+e.Text)
	}

	want := []string{
		"4s to 5s", "always", "height 0", "no block", "60 of 90 stake connected: no quorum",
		"alice: partition group 1",
		"bob: jailed, partition group 2 (unlisted)",
		"carol: partition group 2 (unlisted), no response",
		"muted 2s □ bob: jail, height 2",
		"within 5s × carol: stopped, height 5",
		"muted 7s ◊ bob: return, height 7",
		"within 4s INFO   alice: line 10",
		"within severe 5s ERROR  carol: disk 0",
		"muted 6s ERROR  carol: disk 1",
	}
	if !slices.Equal(got, want) || m.MoreLogs != 101-maxLogLines {
		t.Errorf("got %d more lines and\n%s\nwant\n%s", m.MoreLogs, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestMissingLogsAreNamed(t *testing.T) {
	for _, driver := range []Driver{Processes, Simulator, Cluster} {
		r := tenSeconds(v1alpha1.TestStep{})
		r.Driver, r.Logs = driver, filepath.Join(t.TempDir(), "missing")
		if note := newTimeline(r).LogNote; !strings.Contains(note, r.Logs) {
			t.Errorf("%s: got the note %q", driver, note)
		}
	}
}
