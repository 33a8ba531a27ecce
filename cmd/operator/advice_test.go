package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers"
)

// optionsAndMessages returns the options of a command line, and its warnings and errors.
func optionsAndMessages(t *testing.T, args string) (controllers.Options, string) {
	t.Helper()

	var f flags
	var messages strings.Builder
	c := command()
	c.ResetFlags()
	c.SetOut(&messages)
	f.addFlags(c)
	if err := c.ParseFlags(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}

	o, err := f.validate()
	if err != nil {
		fmt.Fprint(&messages, err)
	}
	return o, messages.String()
}

func TestAdviceOnFlags(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "")
	t.Setenv("POSNET_IMAGE", "")

	for _, step := range []struct{ args, advice string }{
		{"--watch-namespaces=games", "--image is required"},
		{"--watch-namespaces=games --image=node", "--webhook-namespace is required"},
	} {
		if _, messages := optionsAndMessages(t, step.args); !strings.Contains(messages, step.advice) {
			t.Errorf("%s: got %q, want %q", step.args, messages, step.advice)
		}
	}

	o, messages := optionsAndMessages(t, "--watch-namespaces=games --image=node --webhook-namespace=system")
	if messages != "" {
		t.Fatal(messages)
	}
	if o.Image != "node" || o.Webhook.Namespace != "system" || !slices.Equal(o.WatchNamespaces, []string{"games"}) {
		t.Errorf("the options are %+v", o)
	}
}
