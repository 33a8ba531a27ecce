package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/usercommand"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// Exit codes of shells.
const (
	exitNotExecutable = 126
	exitNotFound      = 127
)

// runWithCommand runs the network for as long as a command runs.
func runWithCommand(ctx context.Context, o localnet.RunOptions, args []string) error {
	if _, err := exec.LookPath(args[0]); err != nil { // before --reset deletes anything
		fmt.Fprintln(output.Escaping(o.Err), "Error: cannot run the command:", err)
		if errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
			return usage.ExitError{Code: exitNotFound}
		}
		return usage.ExitError{Code: exitNotExecutable}
	}

	dir, err := filepath.Abs(o.Dir)
	if err != nil {
		return err
	}

	// A signal stops the network only until the command starts. The command can need it to clean up.
	networkCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	keepNetwork := context.AfterFunc(ctx, cancel)

	usage.OmitFlagCompletion()
	o.RunCommand = hostIn(dir)

	code := 0
	o.Use = func(ctx context.Context, url string) (err error) {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
		if !signal.Ignored(syscall.SIGHUP) { // by nohup
			signal.Notify(signals, syscall.SIGHUP)
		}
		defer signal.Stop(signals)

		if !keepNetwork() {
			return errors.New("interrupted before the command started")
		}

		n, err := findUsable(ctx, dir)
		if err != nil {
			return err
		}

		n.Commands = attachedCommands
		n.Dir = filepath.Join(dir, n.Name) // the command can change its working directory
		info, err := json.Marshal(n.Info)
		if err != nil {
			return err
		}

		command := exec.Command(args[0], args[1:]...)
		command.Env = append(os.Environ(), admin.DirEnv+"="+dir, admin.UpEnv+"="+string(info),
			"POSNET_URL="+url, "POSNET_URLS="+strings.Join(n.URLs(), ","), "POSNET_VALIDATORS="+strings.Join(n.Names(), ","))
		command.Stdin = os.Stdin
		command.Stdout = os.Stdout
		command.Stderr = os.Stderr
		code, err = usercommand.RunAttached(ctx, command, signals)
		if errors.Is(err, usercommand.ErrStopped) {
			return errors.New("the network was stopped before the command finished")
		}

		return err
	}

	if _, err := localnet.Up(networkCtx, o); err != nil || code == 0 {
		return err
	}

	return usage.ExitError{Code: code}
}
