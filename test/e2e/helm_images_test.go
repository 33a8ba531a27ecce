//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/cluster"
)

// loadPayerImage builds examples/payer, and loads it into the cluster.
func (w *suite) loadPayerImage(t *testing.T) cluster.Image {
	image, dir := cluster.Image{Repository: "posnet/payer", Tag: version}, t.TempDir()

	runShell(t, w.host.SourcePath(), fmt.Sprintf("CGO_ENABLED=0 GOOS=linux go build -o '%s/' ./examples/payer", dir))
	runShell(t, w.host.SourcePath(), fmt.Sprintf("docker build --quiet --tag %s --file examples/payer/Dockerfile '%s'", image, dir))
	must(t, w.cluster.LoadImage(t.Context(), image))

	return image
}

// loadKubectlImage replaces the official image, which the cluster cannot pull. Like that one, it has no shell.
// It has the kubectl of the node, with the libraries that this needs.
func (w *suite) loadKubectlImage(t *testing.T) cluster.Image {
	// A position-independent kubectl needs the loader even without libraries. ldd then lists it only for another program.
	const libraries = `(ldd /usr/bin/kubectl; ldd /bin/true) | grep --only-matching "/[^ ]*" | sort --unique`
	const archive = "tar --create --dereference --file=- /usr/bin/kubectl $( " + libraries + ")"
	image, dir := cluster.Image{Repository: "posnet/kubectl", Tag: version}, t.TempDir()

	runShell(t, dir, fmt.Sprintf("docker exec %s sh -c '%s' >kubectl.tar", w.controlPlane(t).name, archive))
	runShell(t, dir, fmt.Sprintf(`docker import --change 'ENTRYPOINT ["/usr/bin/kubectl"]' kubectl.tar %s`, image))
	must(t, w.cluster.LoadImage(t.Context(), image))

	return image
}
