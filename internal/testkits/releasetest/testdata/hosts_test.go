// writers/hosts.sh adds this file to the tests of a release's package controllers/test/apiserver.
package apiserver

import (
	"encoding/json"
	"flag"
	"os"
	"testing"
)

var objectsFile = flag.String("objects", "", "the file that TestWriteHosts writes")

func TestWriteHosts(t *testing.T) {
	r := newPluginEnv(t)
	r.stopWhileHealthy()

	text, err := json.MarshalIndent(r.backUp(), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(*objectsFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
