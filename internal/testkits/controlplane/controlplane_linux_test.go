package controlplane_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/controlplane"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const programsVariable = "CONTROL_PLANE_PROGRAMS"

// offline returns a command that has a loopback interface and no route.
func offline(command ...string) *exec.Cmd {
	prefix := []string{"--map-root-user", "--net", "sh", "-c", `ip link set lo up && exec "$@"`, "sh"}
	return exec.Command("unshare", append(prefix, command...)...)
}

func TestStartsOfflineAndIgnoresTheUsersCluster(t *testing.T) {
	if apiServer, etcd, isOffline := strings.Cut(os.Getenv(programsVariable), "\n"); isOffline {
		env := controlplane.New()
		env.ControlPlane.APIServer.Path = apiServer
		env.ControlPlane.Etcd.Path = etcd

		if _, err := env.Start(); err != nil {
			t.Fatal(err)
		}
		if err := env.Stop(); err != nil {
			t.Fatal(err)
		}
		return
	}

	suitetest.DependOnSources(t, "hack")
	suitetest.NeedProgram(t, "ip")
	if out, err := offline("true").CombinedOutput(); err != nil {
		t.Skipf("this host allows no network namespace: %v: %s", err, out)
	}

	programs, err := exec.Command("bash", "../../../hack/control-plane.sh", "kube-apiserver", "etcd").Output()
	if err != nil {
		t.Fatal(err)
	}

	test := offline(os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(test.Environ(), programsVariable+"="+strings.TrimSpace(string(programs)),
		suitetest.OwnerVariable+"=", "USE_EXISTING_CLUSTER=true", "KUBECONFIG="+filepath.Join(t.TempDir(), "absent"))
	if out, err := test.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}
}
