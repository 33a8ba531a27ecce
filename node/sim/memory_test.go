package sim

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestMemoryUnderLastingFaults checks that no map or slice in a member of the core grows with the chain.
func TestMemoryUnderLastingFaults(t *testing.T) {
	suitetest.FullOnly(t, "large and long simulations")

	const (
		heights   = 600
		maxGrowth = 25 // from the first half to the second: less than one element per epoch
	)

	// These have limits that only a much longer run reaches: pool.MaxDropped, and the lifetime of unsigned records.
	isLimited := regexp.MustCompile(`pool\.dropLog|ledger\.unsignedID`).MatchString

	for name, hasStaking := range map[string]bool{"weights": false, "staking": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			seed, halves := runWithCensus(t, hasStaking, heights)
			if halves[1]["consensus.heightState.rounds"] == 0 {
				t.Fatalf("seed %d: the census has not reached the consensus core: %v", seed, halves[1])
			}

			for field, late := range halves[1] {
				if early := halves[0][field]; late > early+maxGrowth && !isLimited(field) {
					t.Errorf("seed %d: %s has grown from %d to %d elements in %d blocks", seed, field, early, late, heights/2)
				}
			}
		})
	}
}

// runWithCensus runs the first seed in which the core keeps its quorum. For each half of the run, it returns the most
// elements that a member had in each field.
func runWithCensus(t *testing.T, hasStaking bool, heights uint64) (seed uint64, halves [2]map[string]int) {
	for seed = range uint64(maxSearchedSeeds) {
		halves = [2]map[string]int{{}, {}}

		s := livenessScenario(seed, hasStaking)
		s.Heights = heights
		s.Faults = append(s.Faults, everyFewBlocks(func(w *Simulation) {
			w.notePeaks(halves[min(1, 2*w.reference.height()/heights)])
		}))

		r := Run(s, nil)
		if r.Err != nil {
			t.Fatalf("seed %d: %v", seed, r.Err)
		}
		if r.Outgrown == 0 {
			return seed, halves
		}
	}

	t.Fatal("the core loses its quorum in all seeds")
	return seed, halves
}

// everyFewBlocks returns a fault that harms nothing, and only makes a call.
func everyFewBlocks(call func(*Simulation)) Fault {
	const blocks = 25

	var last uint64
	var look func(w *Simulation)
	look = func(w *Simulation) {
		w.after(time.Second, func() { look(w) })
		if height := w.reference.height(); height >= last+blocks {
			last = height
			call(w)
		}
	}

	return Fault{Name: "census", add: func(w *Simulation, n int) {
		if n > 0 {
			look(w)
		}
	}}
}

func (w *Simulation) notePeaks(peaks map[string]int) {
	for _, n := range w.nodes {
		p, runs := n.process.(*engineProcess)
		if !runs || n.outside || n.adversary != nil {
			continue
		}

		c := census{elements: map[string]int{}, seen: map[pointer]bool{}}
		c.visit(reflect.ValueOf(p.engine), "")
		for field, count := range c.elements {
			peaks[field] = max(peaks[field], count)
		}
	}
}

// census counts the elements of all maps and slices that a value refers to, by the field that holds them.
type census struct {
	elements map[string]int
	seen     map[pointer]bool
}

type pointer struct {
	to      reflect.Type // a struct has the address of its first field
	address uintptr
}

// outsideOfNode has the packages of the simulator and the simulated disk.
var outsideOfNode = []string{"/node/sim", "/node/store"}

func (c census) visit(v reflect.Value, field string) {
	switch v.Kind() {
	case reflect.Interface:
		c.visit(v.Elem(), field)

	case reflect.Pointer:
		if p := (pointer{v.Type(), v.Pointer()}); !c.seen[p] {
			c.seen[p] = true
			c.visit(v.Elem(), field)
		}

	case reflect.Struct:
		c.visitFields(v)

	case reflect.Map:
		c.elements[field] += v.Len()
		for entry := v.MapRange(); entry.Next(); {
			c.visit(entry.Value(), field)
		}

	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}

		c.elements[field] += v.Len()
		for i := range v.Len() {
			c.visit(v.Index(i), field)
		}
	}
}

func (c census) visitFields(v reflect.Value) {
	kind := v.Type()
	if slices.ContainsFunc(outsideOfNode, func(p string) bool { return strings.Contains(kind.PkgPath(), p) }) {
		return
	}

	// Only a much longer run reaches the limit of the decided rounds. Their own test fills it, and measures the heap.
	if kind.String() == "rounds.queue" {
		return
	}

	for i := range v.NumField() {
		c.visit(v.Field(i), kind.String()+"."+kind.Field(i).Name)
	}
}
