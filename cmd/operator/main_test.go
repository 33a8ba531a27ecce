package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/internal/testkits/flagtest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestFlagValidation(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "")
	t.Setenv("POSNET_IMAGE", "")
	for name, tt := range map[string]struct {
		args []string
		want string
	}{
		"required flags":      {[]string{"--image=node:v1", "--webhook-namespace=posnet-system"}, ""},
		"without the webhook": {[]string{"--image=node:v1", "--webhook=false"}, ""},
		"no image":            {[]string{"--webhook=false"}, "--image is required: set it or the environment variable POSNET_IMAGE"},
		"no namespace":        {[]string{"--image=node:v1"}, "--webhook-namespace is required: set it or the environment variable POD_NAMESPACE, or disable the webhook with --webhook=false"},
		"invalid log level":   {[]string{"--image=node:v1", "--webhook=false", "--log-level=loud"}, "--log-level \"loud\" is invalid: must be debug, info, warn or error"},
		"argument":            {[]string{"up"}, "unknown command \"up\" for \"operator\""},
		"unknown flag":        {[]string{"--imagine=x"}, "unknown flag: --imagine"},
	} {
		t.Run(name, func(t *testing.T) {
			var f flags
			c := command()
			c.ResetFlags()
			f.addFlags(c)
			err := c.ParseFlags(tt.args)
			if err == nil {
				err = c.ValidateArgs(c.Flags().Args())
			}
			if err == nil {
				_, err = f.validate()
			}
			if (err == nil) != (tt.want == "") || err != nil && err.Error() != tt.want {
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

func TestFlagDefaultsFromEnvironment(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "posnet-system")
	t.Setenv("POD_APP_NAME", "ledger")
	t.Setenv("POSNET_IMAGE", "node:v7")
	var f flags
	c := command()
	c.ResetFlags()
	f.addFlags(c)
	if err := c.ParseFlags(nil); err != nil {
		t.Fatal(err)
	}
	o, err := f.validate()
	if err != nil || o.Image != "node:v7" || o.Webhook == nil || o.Webhook.Namespace != "posnet-system" || !o.LeaderElection {
		t.Errorf("%+v, %v", o, err)
	}
	if o.Namespace != "posnet-system" || o.AppName != "ledger" {
		t.Errorf("the policies admit %q in %q", o.AppName, o.Namespace)
	}
	if !strings.HasPrefix(o.MetricsAddress, ":") {
		t.Errorf("the metrics address is %q", o.MetricsAddress)
	}
}

func TestOptionsOfFlags(t *testing.T) {
	parse := func(args string) (controllers.Options, error) {
		var f flags
		c := command()
		c.ResetFlags()
		c.SetOut(io.Discard)
		f.addFlags(c)
		if err := c.ParseFlags(strings.Fields("--image=node --webhook-namespace=system " + args)); err != nil {
			t.Fatal(err)
		}
		return f.validate()
	}

	o, err := parse("--webhook-cert-dir=c " +
		"--watch-namespaces=games --pod-user=assigned --network-policies=false --image-pull-secrets=one,two")
	if err != nil {
		t.Fatal(err)
	}
	if w := o.Webhook; w.CertDir != "c" {
		t.Errorf("the webhook has the options %+v", w)
	}
	if !slices.Equal(o.WatchNamespaces, []string{"games"}) || !*o.AssignedUser || !o.NoNetworkPolicies {
		t.Errorf("the options are %+v", o)
	}

	if !slices.Equal(o.ImagePullSecrets, []string{"one", "two"}) {
		t.Errorf("the pull secrets are %q", o.ImagePullSecrets)
	}

	for _, args := range []string{
		"--pod-user=root", "--image-pull-secrets=system/one",
		"--leader-election-lease-duration=9s",
	} {
		if _, err := parse(args); err == nil {
			t.Errorf("%s was accepted", args)
		}
	}
}

func TestEmptyFlagsAreRefused(t *testing.T) {
	flagtest.CheckEmptyValues(t, command(), func(args []string) error {
		c := command()
		c.SetArgs(args)
		c.SetOut(io.Discard)

		return c.ExecuteContext(t.Context())
	})
}

func TestPathFlagsExpandHome(t *testing.T) {
	flagtest.CheckHomePaths(t, command(), "forbidden-pod-labels", "image", "image-pull-secrets", "leader-election-namespace", "log-level",
		"metrics-address", "pod-user", "policy-service-account", "probe-address", "watch-namespaces", "webhook-configuration",
		"webhook-namespace")
}

func TestServiceAccountMustMatchThePolicy(t *testing.T) {
	for name, c := range map[string]struct {
		account, args string
		isRefused     bool
	}{
		"as installed":          {account: "posnet-operator"},
		"outside a pod":         {},
		"with a prefix":         {account: "team-posnet-operator", isRefused: true},
		"with a suffix":         {account: "posnet-operator-a", isRefused: true},
		"for some namespaces":   {account: "own", args: "--watch-namespaces=games"},
		"with an edited policy": {account: "own", args: "--policy-service-account=own"},
	} {
		t.Setenv("POD_SERVICE_ACCOUNT", c.account)

		if _, messages := optionsAndMessages(t, "--image=node --webhook=false "+c.args); (messages != "") != c.isRefused {
			t.Errorf("%s: got %q", name, messages)
		}
	}
}
