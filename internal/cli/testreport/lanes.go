package testreport

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	laneHeight = 36.0
	// eventsHeight is added to a tall lane that has events or penalties.
	eventsHeight = 18.0
	// More than maxTallLanes get the height thinLaneHeight, and only the legend names their faults and events.
	maxTallLanes   = 16
	thinLaneHeight = 15.0
	// maxLanes is the largest network plus the most frequent other winners. Guests can be any number.
	maxLanes = 120

	blockHeight = 13.0 // of the most blocks that a node won in a period
	blockWidth  = 9.0  // at most
)

// lane is the history of a node.
type lane struct {
	name      string
	isNode    bool // of the network at the end
	won       int64
	bands     []band // by step
	events    []*v1alpha1.TestEvent
	penalties []penalty
}

// newLanes returns a lane for each node, and for others with events or blocks: guests, and removed validators.
func (t *timeline) newLanes() []lane {
	s := &t.test.Status
	won := map[string]int64{}
	for _, p := range t.periods {
		for name, count := range p.Won {
			won[name] += count
		}
	}

	var names []string
	for _, n := range s.Nodes {
		names = append(names, n.Name)
	}
	events := map[string][]*v1alpha1.TestEvent{}
	for i, e := range s.Events {
		events[e.Node] = append(events[e.Node], &s.Events[i])
	}
	for _, name := range append(slices.Sorted(maps.Keys(events)), byCount(won)...) {
		if name != "" && len(names) < maxLanes && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	lanes := make([]lane, len(names))
	for i, name := range names {
		lanes[i] = lane{
			name: name, isNode: i < len(s.Nodes), won: won[name], bands: make([]band, len(s.Steps)),
			events: events[name], penalties: penaltiesOf(s, name, t.begin, t.begin.Add(t.length)),
		}
	}

	for i, step := range s.Steps {
		if i >= len(t.test.Spec.Steps) || step.StartTime == nil { // its faults have not taken effect
			continue
		}

		spec := &t.test.Spec.Steps[i]
		faults := bySeverity(spec)
		for _, l := range lanes {
			l.bands[i] = bandOf(spec, faults, l.name, l.isNode)
		}
	}
	return lanes
}

func (t *timeline) drawLanes() {
	most := int64(1)
	for _, p := range t.periods {
		for _, count := range p.Won {
			most = max(most, count)
		}
	}

	for i := range t.lanes {
		l := &t.lanes[i]
		height, eventsTop := laneHeight, t.y+20
		if t.isThin() {
			height, eventsTop = thinLaneHeight, t.y
		} else if len(l.events)+len(l.penalties) > 0 {
			height += eventsHeight
		}

		t.write("name node", shortName(l.name), 0, t.y+height/2+4, plotLeft-64)
		t.write("muted end", fmt.Sprintf("%d won", l.won), plotLeft-8, t.y+height/2+4, plotLeft)
		t.Shapes = append(t.Shapes, shape{"hover", box(0, t.y, plotLeft, height), l.name})
		t.drawFaults(l, height)
		t.drawPenalties(l, eventsTop)
		t.drawEvents(l, eventsTop)
		t.drawBlocks(l.name, height, most)

		t.y += height
		t.draw("grid", horizontal(t.y))
	}
}

func (t *timeline) isThin() bool { return len(t.lanes) > maxTallLanes }

// shortName fits a name into its column. It keeps the end, which tells replicas apart.
func shortName(name string) string {
	const head, tail = 12, 5
	if letters := []rune(name); len(letters) > head+1+tail {
		return string(letters[:head]) + "…" + string(letters[len(letters)-tail:])
	}
	return name
}

// byCount returns the names with the highest count first.
func byCount(counts map[string]int64) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
}

func (t *timeline) drawBlocks(node string, height float64, most int64) {
	var blocks, offline strings.Builder
	left := plotLeft // of the periods in a row without a response
	for i, p := range t.periods {
		right := p.left + p.width
		if !slices.Contains(p.Offline, node) {
			left = right
		} else if i+1 == len(t.periods) || !slices.Contains(t.periods[i+1].Offline, node) {
			offline.WriteString(box(left, t.y+height-4, right-left, 4))
		}

		if count := p.Won[node]; count > 0 {
			width := min(blockWidth, math.Floor(0.7*plotWidth/float64(len(t.periods))))
			size := max(2, blockHeight*float64(count)/float64(most))
			blocks.WriteString(box(p.left+(p.width-width)/2, t.y+height-size, width, size))
		}
	}

	t.draw("offline", offline.String())
	t.draw("blocks", blocks.String())
}

// drawFaults draws a band for each step with faults. If their names do not fit, it has the number of its group.
func (t *timeline) drawFaults(l *lane, height float64) {
	const minNumberedWidth = 24

	paths := map[string]string{} // by class
	for i, b := range l.bands {
		if b.text == "" {
			continue
		}

		s := &t.test.Status.Steps[i]
		left, width := t.span(s.RequestTime.Time, stepEnd(s))
		paths[b.key.Class] += box(left, t.y+1, width, height-1)
		t.explain(b.key)

		switch {
		case b.group > 0 && (t.isThin() || width < smallLetterSize*float64(len(b.text))):
			if width >= minNumberedWidth {
				t.write("small", strconv.Itoa(b.group), left+4, t.y+min(15, height-3), plotWidth)
			}
		case !t.isThin():
			t.write("small", b.text, left+6, t.y+15, width-4)
		}
	}

	for _, class := range slices.Sorted(maps.Keys(paths)) {
		t.draw(class, paths[class])
	}
}

func (t *timeline) drawPenalties(l *lane, top float64) {
	for _, p := range l.penalties {
		name := strings.ToLower(string(p.state))
		left, width := t.span(p.from, p.to)
		t.draw(name, box(left, top+0.5, width, thinLaneHeight))
		t.explain(legendKey{Class: name, Text: name})
	}
}

// mark stands for events that are too close to each other for a label each.
type mark struct {
	x              float64
	symbols, names []string
}

// drawEvents draws a symbol for each event, with its name on the side that has room.
func (t *timeline) drawEvents(l *lane, top float64) {
	const symbolWidth = 11

	var marks []mark
	end := func(m mark) float64 { return m.x + symbolWidth*float64(len(m.symbols)) }
	for _, e := range l.events {
		x := t.x(e.Time.Time) - symbolWidth/2
		if len(marks) == 0 || x > end(marks[len(marks)-1]) {
			marks = append(marks, mark{x: x})
		}

		m := &marks[len(marks)-1]
		m.names = append(m.names, nameEvent(e))
		if !slices.Contains(m.symbols, symbolOf(e)) {
			m.symbols = append(m.symbols, symbolOf(e))
		}
		if t.isThin() {
			t.explain(legendKey{Symbol: symbolOf(e), Text: e.Kind})
		}
	}

	free := plotLeft // the end of the last label
	for i, m := range marks {
		next := plotRight
		if i+1 < len(marks) {
			next = marks[i+1].x
		}
		m.x = min(m.x, pageWidth-(end(m)-m.x))
		t.write("event", strings.Join(m.symbols, ""), m.x, top+12, plotWidth)

		text := strings.Join(m.names, ", ")
		width := smallLetterSize * float64(len(text))
		before, after := m.x-3-free, next-end(m)-3
		free = end(m)

		switch {
		case t.isThin():
		case after >= min(width, before):
			t.write("small", text, end(m)+3, top+12, after)
			free += width
		default:
			t.write("small end", text, m.x-3, top+12, before)
		}
	}
}
