package releasetest

import (
	"log"
	"os"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

var programDir string

// buildPosnet returns the path of the posnet command of this tree.
var buildPosnet = sync.OnceValues(func() (string, error) { return programtest.Build(programDir) })

func TestMain(m *testing.M) {
	var err error
	if programDir, err = os.MkdirTemp("", "releasetest"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(programDir)

	m.Run()
}
