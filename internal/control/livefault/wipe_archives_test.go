package livefault_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

const archiveHead = 3000

// holding is the blocks of an archive.
type holding struct {
	first, last int64
	isOffline   bool
}

var allBlocks = holding{first: 1, last: archiveHead}

// withArchives returns a network whose validator a has just begun at a snapshot. The full nodes b, c and d are archives.
func withArchives(b, c, d holding) livefault.Network {
	n := newNetwork(1, 0, 0, 0)
	n.Spec.Storage.KeepBlocks = new(int64(1000))
	n.Status.Height = archiveHead
	n.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionFalse}}

	for i, h := range []holding{{first: archiveHead + 1, last: archiveHead}, b, c, d} {
		n.Spec.Validators[i].Storage = &v1alpha1.StorageOverride{Archive: i > 0}

		v := &n.Status.ValidatorStatuses[i]
		v.OldestBlock = h.first
		v.Height = h.last
		v.Online = !h.isOffline
	}
	return n
}

// isOnOthers looks for each block of a wiped archive on some others. It needs only the heights at which holdings differ.
func isOnOthers(wiped holding, others []holding) bool {
	for _, height := range []int64{1, 1000, 1001, 1002, archiveHead} {
		serves := func(h holding) bool { return !h.isOffline && h.first <= height && height <= h.last }
		if hasHad := wiped.first <= height && height <= wiped.last; hasHad && !slices.ContainsFunc(others, serves) {
			return false
		}
	}
	return true
}

// wipesAtOnce reports whether a user who accepts no loss gets a wipe without a wait.
func wipesAtOnce(n livefault.Network, lasting []livefault.Request, fault string) bool {
	a, err := n.Admit(lasting, request(fault), start)
	if err != nil {
		return false
	}

	waiting, err := new(livefault.Wipe).CheckDeletion(a, start)
	return waiting == "" && err == nil
}

// A wipe proceeds exactly if each of its blocks remains within reach, in all combinations of blocks, absences and faults.
func TestWipeLosesNoBlock(t *testing.T) {
	holdings := []holding{
		allBlocks, {1, archiveHead, true}, {1, 0, false}, {1, 1000, false}, {1001, archiveHead, false}, {1002, archiveHead, false},
	}
	reachedByD := map[string]string{
		"delay 1s": "bc", "cut b:c": "bc", "stop b": "c", "disconnect c": "b", "cut b:d": "c", "cut d:c": "b", "partition b,c": "",
	}

	count := len(holdings)
	for i := range count * count * count {
		nodes := map[rune]holding{'b': holdings[i%count], 'c': holdings[i/count%count], 'd': holdings[i/count/count]}
		n := withArchives(nodes['b'], nodes['c'], nodes['d'])

		for fault, reached := range reachedByD {
			var others []holding
			for _, name := range reached {
				others = append(others, nodes[name])
			}

			if got := wipesAtOnce(n, []livefault.Request{request(fault)}, "wipe d"); got != isOnOthers(nodes['d'], others) {
				t.Fatalf("wipe d after %s, with %+v: got %v", fault, nodes, got)
			}
		}

		onlyB := []holding{nodes['b']}
		isSafe := isOnOthers(nodes['c'], onlyB) && isOnOthers(nodes['d'], onlyB)
		if got := wipesAtOnce(n, nil, "wipe c,d"); got != isSafe {
			t.Fatalf("wipe c,d with %+v: got %v", nodes, got)
		}
	}
}

func TestWipeReliesOnNoPeerWhoseBlocksAreUnknown(t *testing.T) {
	for _, omitted := range []bool{false, true} {
		n := withArchives(allBlocks, allBlocks, allBlocks)
		for i := range n.Status.ValidatorStatuses {
			if v := &n.Status.ValidatorStatuses[i]; omitted {
				v.OldestBlock, v.ExecutedFrom = 0, 0
			}
		}

		if got := wipesAtOnce(n, nil, "wipe d"); got == omitted {
			t.Errorf("the status omits the oldest blocks: %v, and the wipe proceeds: %v", omitted, got)
		}
	}
}

func TestUserCanGiveUpTheOnlyArchive(t *testing.T) {
	recent := holding{first: 2001, last: archiveHead}
	n := withArchives(recent, recent, allBlocks)
	n.Spec.Validators[1].Storage, n.Spec.Validators[2].Storage = nil, nil

	a, err := n.Admit(nil, request("wipe d"), start)
	if err != nil || a.CheckLoss(start) == nil {
		t.Fatalf("the admission returns %v, and the check %v", err, a.CheckLoss(start))
	}

	w := livefault.Wipe{WipeOptions: livefault.WipeOptions{AcceptsLoss: true}}
	waiting, err := w.CheckDeletion(a, start)
	if _, isLossy := w.Loss(); waiting != "" || err != nil || !isLossy {
		t.Errorf("got %q and %v, with a loss: %v", waiting, err, isLossy)
	}
}

func TestRestoredArchiveHasItsOldestBlock(t *testing.T) {
	for name, tt := range map[string]struct {
		before, after   int64 // the oldest block of all archives, before and after the wipe
		result, failure string
	}{
		"it is back": {1, 1, "restored by the others", ""},
		"it is not":  {1, 2, "", "d has not got blocks 1 to 1 back"},
	} {
		blocks := holding{first: tt.before, last: archiveHead}
		n := withArchives(blocks, blocks, blocks)
		a, err := n.Admit(nil, request("wipe d"), start)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		for i := range n.Status.ValidatorStatuses {
			v := &n.Status.ValidatorStatuses[i]
			v.OldestBlock = max(v.OldestBlock, tt.after)
		}
		waiting, err := a.CheckRestored(n.PosNetwork)
		if result := a.WipeStatus().Message; waiting != "" || !matches(err, tt.failure) || !strings.Contains(result, tt.result) {
			t.Errorf("%s: got %q, %v, and the result %q", name, waiting, err, result)
		}
	}
}
