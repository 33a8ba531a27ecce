package testreport

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/experiment"
)

func TestResultsReachTheCSVWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "rows.csv")
		live, err := StartLiveCSV(path)
		if err != nil {
			t.Fatal(err)
		}
		defer live.Stop()

		versions := 0
		update := func(rows int) {
			live.Update(func() *Run {
				versions++
				return &Run{Results: make([]experiment.Row, rows)}
			})
		}
		check := func(wantRows, wantVersions int) {
			t.Helper()
			time.Sleep(time.Second)
			synctest.Wait()

			if text, _ := os.ReadFile(path); strings.Count(string(text), "\n") != 1+wantRows || versions != wantVersions {
				t.Errorf("want %d rows in version %d, got version %d:\n%s", wantRows, wantVersions, versions, text)
			}
		}

		update(1)
		update(2)
		check(2, 1)
		check(2, 1)

		live.Finish(&Run{Results: make([]experiment.Row, 3)})
		check(3, 1)
		update(4)
		check(7, 2)
	})
}
