package posnettest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Option configures a network. A nil Option has no effect.
type Option func(*options)

type options struct {
	program  string
	manifest string
	files    []string
	sample   string
	specs    []string
	seed     *uint64
	attach   bool
	timeout  time.Duration
}

// Manifest starts the network of a PosNetwork in YAML. The default is the network of a plain "posnet up": alice, bob,
// carol and dave, ten dev accounts, a faucet, and a block as soon as a record waits.
func Manifest(yaml string) Option { return func(o *options) { o.manifest = yaml } }

// File reads the manifest, or a snapshot that it names, from a file. It can be repeated.
func File(path string) Option { return func(o *options) { o.files = append(o.files, path) } }

// Sample starts one of the networks that "posnet init --help" lists, such as "staking". It excludes Manifest and File.
func Sample(name string) Option { return func(o *options) { o.sample = name } }

// Spec merges settings into the spec of the sample or of the default network, such as "builder: {when: 'false'}". It
// excludes Manifest and File.
func Spec(yaml string) Option { return func(o *options) { o.specs = append(o.specs, yaml) } }

// Seed creates a chain whose draws repeat, also after Reset. With Spec("builder: {when: manual}"), the same calls then
// give the same winners and rewards.
func Seed(seed uint64) Option { return func(o *options) { o.seed = &seed } }

// Program sets the path of the posnet program.
func Program(path string) Option { return func(o *options) { o.program = path } }

// Attach uses the network of "posnet test -- COMMAND" or "posnet up -- COMMAND", if the test runs as such a command.
// Then Manifest, File, Sample, Spec and Seed do not apply, and Fault, Stop, Start and Reset fail. Otherwise it has no effect.
// Under "posnet test", Set and checkpoints fail, too: see [Network.CanRevert].
func Attach() Option { return func(o *options) { o.attach = true } }

const defaultTimeout = time.Minute

// Timeout limits WaitHeight and WaitEvent. The default is one minute.
func Timeout(limit time.Duration) Option { return func(o *options) { o.timeout = limit } }

func newOptions(with []Option) (options, error) {
	o := options{timeout: defaultTimeout}
	for _, option := range with {
		if option != nil {
			option(&o)
		}
	}
	return o, o.check()
}

func (o options) check() error {
	hasManifest := o.manifest != "" || len(o.files) > 0

	switch {
	case len(o.specs) > 1:
		return errors.New("the option Spec is repeated: put all settings into one")
	case len(o.specs) > 0 && hasManifest:
		return errors.New("the option Spec changes the default network: with Manifest or File, put the settings there")
	case o.sample != "" && hasManifest:
		return errors.New("the option Sample excludes Manifest and File: to change the sample, use Spec")
	case o.timeout <= 0:
		return fmt.Errorf("the timeout is %v: it must be above 0", o.timeout)
	}
	return nil
}

// manifestFiles returns the files for posnet up. It writes those that do not exist yet to the directory of the network.
func (o options) manifestFiles(posnet commandLine, log reporter) (files []string, err error) {
	for _, file := range o.files {
		path, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		// The test cache sees only the files that this process uses.
		if _, err := os.Stat(path); err != nil {
			return nil, err
		}
		files = append(files, path)
	}

	path := filepath.Join(posnet.dir, "manifest.yaml")
	switch {
	case o.manifest != "":
		err = os.WriteFile(path, []byte(o.manifest), 0o600)
	case o.sample != "" || len(o.specs) > 0:
		args := []string{"init", "--filename=" + path}
		for _, spec := range o.specs {
			args = append(args, "--spec="+spec)
		}
		_, err = posnet.run(context.Background(), log, append(args, "--", cmp.Or(o.sample, "dev"))...)
	default:
		return files, nil
	}

	return append(files, path), err
}
