package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
)

func newOpen(c *cluster) *cobra.Command {
	var port int
	var noBrowser bool
	cmd := &cobra.Command{
		Use:   "open [NETWORK]",
		Short: "Open the web page of a network",
		Long: `Forward a port to a node until Ctrl-C, and open the node's web page. The browser
stores the keys of your wallet separately for each port. To find them again, use
the same --port next time.`,
		Example: "  kubectl posnet open quickstart",
		Args:    usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			address, stop, err := c.forward(cmd.Context(), port, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			defer stop()
			url := "http://" + address
			fmt.Fprintf(cmd.OutOrStdout(), "%s is at %s; Ctrl-C ends the connection\n", c.network, url)
			if !noBrowser {
				if err := openBrowser(url); err != nil {
					fmt.Fprintf(cmd.ErrOrStderr(), "no browser was opened: %v\n", err)
				}
			}
			<-cmd.Context().Done()
			return nil
		},
	}
	cmd.Flags().IntVar(&port, "port", 9000, "local port; 0 for any free port")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only forward the port")
	return cmd
}

func openBrowser(url string) error {
	command := []string{"xdg-open"}
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open"}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	}
	cmd := exec.Command(command[0], append(command[1:], url)...)
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }() // the browser may run for longer than this program
	return nil
}

const (
	// forwardTimeout limits the time until a forwarded port works.
	forwardTimeout = 20 * time.Second
	// checkInterval is the time between two checks of a forwarded port. kubectl does not always
	// exit when the pod is gone.
	checkInterval = 2 * time.Second
	checkTimeout  = 5 * time.Second
	startInterval = 50 * time.Millisecond
)

// forward forwards a local port to a ready node of the network until stop is called, and returns the
// address of the port. Port 0 stands for any free port. If the connection to the cluster or the pod
// breaks, kubectl starts again on the same port, and errs receives the error.
func (c *cluster) forward(ctx context.Context, port int, errs io.Writer) (address string, stop func(), err error) {
	if err := c.selectNetwork(ctx); err != nil {
		return "", nil, err
	}
	if address, err = freeAddress(port); err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	ready, failed := make(chan struct{}), make(chan error, 1)
	onReady := sync.OnceFunc(func() { close(ready) })
	var wg sync.WaitGroup
	wg.Go(func() {
		for broken, reported := "", ""; ; {
			var err error
			broken, err = c.forwardToAny(ctx, c.forwardTargets(ctx, broken), address, onReady)
			select {
			case <-ready:
			default:
				failed <- err
				return
			}
			if ctx.Err() != nil {
				return
			}
			if hasWorked := broken != ""; hasWorked || err.Error() != reported {
				reported = err.Error()
				fmt.Fprintf(output.Escaping(errs), "%v: connecting again\n", err)
			}
			pause.For(ctx, endpoint.RetryDelay)
		}
	})
	stop = func() {
		cancel()
		wg.Wait()
	}
	select {
	case <-ready:
		return address, stop, nil
	case err := <-failed:
		stop()
		return "", nil, err
	}
}

// freeAddress returns a local address that kubectl can listen on. Port 0 stands for any free port.
func freeAddress(port int) (string, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return "", fmt.Errorf("%w: choose another port, or 0 for any free one", err)
	}
	return listener.Addr().String(), listener.Close()
}

// forwardOnce runs kubectl until it exits or the port does not respond. It calls onReady when the port
// responds.
func (c *cluster) forwardOnce(ctx context.Context, target forwardTarget, address string, onReady func()) error {
	_, port, _ := net.SplitHostPort(address)
	ctx, cancel := context.WithCancelCause(ctx)
	var errs bytes.Buffer
	cmd := c.command(ctx, "port-forward", "--address=127.0.0.1", target.name, port+":api")
	cmd.Stderr = &errs
	cmd.WaitDelay = time.Second // credential plugins can keep the standard error open
	var wg sync.WaitGroup
	wg.Go(func() { cancel(checkPort(ctx, address, target.timeout, onReady)) })
	err := processgroup.Run(cmd)
	if cause := context.Cause(ctx); cause != nil {
		err = cause
	} else if err == nil {
		err = errors.New("kubectl exited")
	}
	cancel(nil)
	wg.Wait()
	return kubectlError("port-forward", errs.String(), err)
}

// checkPort sends requests to the node until ctx ends, or until it does not respond.
func checkPort(ctx context.Context, address string, startTimeout time.Duration, onReady func()) error {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: checkTimeout}
	interval, deadline := startInterval, time.Now().Add(startTimeout)
	for {
		pause.For(ctx, interval)
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/version", nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		switch {
		case err == nil:
			_ = response.Body.Close() // nothing is read
			onReady()
			interval, deadline = checkInterval, time.Time{}
		case ctx.Err() != nil:
			return ctx.Err()
		case time.Now().After(deadline):
			return fmt.Errorf("the forwarded port does not respond: %w", err)
		}
	}
}
