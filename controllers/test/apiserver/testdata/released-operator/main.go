// Command released-operator is compiled in the source tree of a release. It runs that operator for one namespace.
//
// It replaces cmd/operator, because the nodes of the fake kubelet do not listen at the addresses of their pods.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/posnet/posnet/controllers"
)

var (
	namespace = flag.String("namespace", "", "namespace to manage")
	image     = flag.String("image", "", "image of the nodes")
	resolver  = flag.String("resolver", "", "URL that returns the address of a pod")
)

func main() {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())

	m, err := controllers.NewManager(ctrl.GetConfigOrDie(), controllers.Options{
		Image: *image, WatchNamespaces: []string{*namespace}, PodAddress: resolve,
		MetricsAddress: "0", ProbeAddress: "0", StatusInterval: time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(m.Start(ctrl.SetupSignalHandler()))
}

func resolve(p *corev1.Pod) string {
	response, err := http.Get(*resolver + "?name=" + p.Name + "&uid=" + string(p.UID))
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()

	address, err := io.ReadAll(response.Body)
	if err != nil {
		log.Fatal(err)
	}
	return string(address)
}
