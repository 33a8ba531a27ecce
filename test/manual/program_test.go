package manual_test

import (
	"flag"
	"os"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

// programDir has the program that the tests share.
var programDir string

func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "3"); err != nil { // the commands wait for blocks
		panic(err)
	}

	var err error
	if programDir, err = os.MkdirTemp("", "posnet-docs-"); err != nil {
		panic(err)
	}

	code := m.Run()
	_ = os.RemoveAll(programDir)
	os.Exit(code)
}

var buildOnce = sync.OnceValues(func() (string, error) { return programtest.Build(programDir) })

// buildPosnet returns the path of the program.
func buildPosnet(t *testing.T) string {
	t.Helper()

	program, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}

	return program
}
