package store

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/await"
)

// childDirVariable makes the test binary run as a child process that works in this directory until
// it is killed.
const childDirVariable = "POSNET_STORAGE_TEST_FOLDER"

// runChildProcess signs and commits until it is killed. It prints every acknowledged write.
func runChildProcess() {
	dir := os.Getenv(childDirVariable)
	if dir == "" {
		return
	}
	data, err := Open(dir, testIdentity, nil)
	var group []Commit
	for h := uint64(0); err == nil; h++ {
		if h == 0 {
			h = data.Store.Head() + 1
			fmt.Println("open", h)
		}
		if err = saveSigned(data.SignState, h); err != nil {
			break
		}
		fmt.Println("signed", h)
		if group = append(group, testCommit(h)); groupEnd(h) > h {
			continue
		}
		if err = data.Store.Commit(group...); err != nil {
			break
		}
		group = nil
		fmt.Println("committed", h)
	}
	fmt.Println("error", err)
	os.Exit(1)
}

// TestKilledProcess repeatedly kills a process during its work and checks that no acknowledged data
// is missing.
func TestKilledProcess(t *testing.T) {
	dir := t.TempDir()
	const rounds = 6
	for round := range rounds {
		child := exec.Command(os.Args[0], "-test.run=^$")
		child.Env = append(os.Environ(), childDirVariable+"="+dir)
		out, err := child.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
		deadline := time.AfterFunc(await.Timeout, func() { child.Process.Kill() })
		var signed, committed uint64
		lines := bufio.NewScanner(out)
		for n := 0; lines.Scan(); n++ {
			word, number, _ := strings.Cut(lines.Text(), " ")
			h, err := strconv.ParseUint(number, 10, 64)
			if err != nil {
				t.Fatalf("output %q", lines.Text())
			}
			switch word {
			case "signed":
				signed = h
			case "committed":
				committed = h
			}
			if n == 20+37*round { // at a different point each time; the remaining output is read to the end
				if err := child.Process.Kill(); err != nil {
					t.Fatal(err)
				}
			}
		}
		child.Wait()
		deadline.Stop()
		if committed == 0 {
			t.Fatal("the process ended before it was killed")
		}
		if err := checkAfterCrash(vfs.Default, dir, signed, committed); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
	}
}

// Only one process can use a data directory. After it is killed, the directory is free again.
func TestDataDirInUseByOtherProcess(t *testing.T) {
	dir := t.TempDir()
	child := exec.Command(os.Args[0], "-test.run=^$")
	child.Env = append(os.Environ(), childDirVariable+"="+dir)
	out, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		child.Process.Kill()
		child.Wait()
	}()
	if lines := bufio.NewScanner(out); !lines.Scan() || !strings.HasPrefix(lines.Text(), "open") {
		t.Fatalf("output %q", lines.Text())
	}
	_, err = Open(dir, testIdentity, nil)
	wantError(t, err, "storage: the data directory "+dir+" is in use by another node: stop it or use another directory")
	child.Process.Kill()
	child.Wait()
	openTest(t, dir)
}
