package lab

import (
	"context"
	"net/url"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/lab/agreement"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/lab/server"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

// maxURLs limits the servers of a check. It polls each of them ten times per second.
const maxURLs = 10

func checkServerCount(servers int) error {
	if servers != 1 && servers != agreement.Servers {
		return usage.Errorf("--servers %d is invalid: must be 1 for the first lab, or %d for the second", servers, agreement.Servers)
	}
	return nil
}

// checkSecondLab validates the arguments for several servers.
func (f *checkFlags) checkSecondLab(urls, command []string) error {
	switch {
	case f.span != 0:
		return usage.Errorf("--span is for the homework of the first lab: remove it, or check one server")
	case len(command) > 0 && len(urls) > 0:
		return usage.Errorf("unexpected argument %q: to start several servers, use --servers %d without a URL", urls[0], agreement.Servers)
	case len(command) > 0:
	case len(urls) < agreement.Servers || len(urls) > maxURLs:
		return usage.Errorf("the second lab needs %d to %d URLs, or --servers %d with a command after --",
			agreement.Servers, maxURLs, agreement.Servers)
	}
	return nil
}

// parseURLs rejects a server that is named twice, because it would agree with itself.
func parseURLs(addresses []string) (urls []*url.URL, err error) {
	isNamed := map[string]bool{}
	for _, address := range addresses {
		if strings.Contains(address, ",ws") { // as in --peers; the first server alone would get the first lab's check
			return nil, usage.Errorf("URL %.200q is a list: separate the URLs with spaces", nodeurl.Redact(address))
		}

		u, err := nodeurl.Parse(address)
		if err != nil {
			return nil, usage.Errorf("URL %.200q is invalid: %w", nodeurl.Redact(address), err)
		}
		if isNamed[u.String()] {
			return nil, usage.Errorf("URL %.200q is there twice: name each server once", nodeurl.Redact(address))
		}

		isNamed[u.String()] = true
		urls = append(urls, u)
	}

	return urls, nil
}

// describeServers returns the URLs, or the number of servers if the check chooses their ports.
func (c *checker) describeServers() phrase.Text {
	if len(c.urls) == 0 {
		return phrase.Of("%d servers", agreement.Servers)
	}

	var texts []string
	for _, u := range c.urls {
		texts = append(texts, nodeurl.Redact(u.String()))
	}
	return phrase.Verbatim(strings.Join(texts, " "))
}

// runServers checks the servers at the URLs, or else starts them.
func (c *checker) runServers(ctx context.Context, dir string, first requirements.Options) (requirements.Outcome, *testreport.Command) {
	urlOf := func(i int) string { return c.urls[i].String() }
	options := agreement.Options{
		Servers: len(c.urls), Seed: first.Seed, Language: first.Language,
		Timeout: first.Timeout, StartTimeout: first.StartTimeout, OnWait: first.OnWait,
		Dial: func(ctx context.Context, i int) (dialogue.Socket, error) {
			return dialogue.NewDialer(urlOf(i), first.Timeout)(ctx)
		},
	}
	if len(c.command) == 0 {
		return agreement.Check(ctx, options), nil
	}

	command := c.newCommand()
	cluster, err := server.NewCluster(dir, c.command, agreement.Servers, redact.FromContext(ctx))
	defer func() {
		command.Output = cluster.Close()
		command.End = time.Now()
	}()

	urlOf = cluster.URL
	options.Servers = agreement.Servers
	options.Control = cluster
	options.StartTimeout = max(options.StartTimeout, minStartTimeout)
	if err != nil {
		return agreement.Skip(options, phrase.Of("cannot run the command: %s", err.Error())), command
	}
	return agreement.Check(ctx, options), command
}
