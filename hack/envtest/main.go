// Command envtest downloads kube-apiserver and etcd for hack/control-plane.sh, as setup-envtest does.
// It installs them only after they have started.
package main

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/internal/testkits/controlplane"
)

const (
	// responseTimeout limits each step before a response, so that a firewall which drops packets costs only seconds.
	responseTimeout = 10 * time.Second

	// downloadTimeout limits a whole request. On a slower link, compiling the programs takes less time.
	downloadTimeout = 6 * time.Minute
)

func main() {
	version := flag.String("version", "", "version of Kubernetes")
	dir := flag.String("dir", "", "`directory` that receives the subdirectory VERSION-OS-ARCH")
	index := flag.String("index", "", "`URL` of the list of archives; empty: that of envtest")
	flag.Parse()

	log.SetLogger(logr.Discard()) // envtest returns its errors

	// envtest uses this client, and sets no deadline.
	http.DefaultClient = &http.Client{
		Timeout: downloadTimeout,
		Transport: &http.Transport{
			Proxy:                 http.ProxyFromEnvironment,
			DialContext:           (&net.Dialer{Timeout: responseTimeout}).DialContext,
			TLSHandshakeTimeout:   responseTimeout,
			ResponseHeaderTimeout: responseTimeout,
		},
	}

	if err := install(*version, *index, *dir); err != nil {
		fmt.Fprintln(os.Stderr, "envtest:", err)
		os.Exit(1)
	}
}

// install downloads to a temporary directory, because envtest would later use the files of an interrupted run.
func install(version, index, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	temporary, err := os.MkdirTemp(dir, ".download-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temporary) }() // no program is looked for there

	env := controlplane.New()
	env.UseExistingCluster = new(false)
	env.DownloadBinaryAssets = true
	env.DownloadBinaryAssetsVersion = version
	env.DownloadBinaryAssetsIndexURL = index
	env.BinaryAssetsDirectory = temporary
	if _, err := env.Start(); err != nil {
		return err
	}
	if err := env.Stop(); err != nil {
		return err
	}

	downloaded := filepath.Dir(env.ControlPlane.APIServer.Path)
	target := filepath.Join(dir, filepath.Base(downloaded))
	_ = os.Remove(target) // the empty directory that a failed download of another project leaves

	err = os.Rename(downloaded, target)
	if errors.Is(err, os.ErrExist) { // a concurrent run was faster
		return nil
	}
	return err
}
