package local

const upHelp = `Run a network on this host until you press Ctrl-C. Each validator is a process
with its own ports, and is restarted if it exits. The chain and the keys are
stored in .posnet/NAME, so the next run continues from the last block.

The network is described by the manifest ./posnet.yaml, or by the file that you
name with -f. "posnet init" writes such a file. Without a manifest, you get the
network "dev", with four validators, a faucet and the accounts dev0 to dev9. It
makes a block as soon as you send a transfer.

In a subdirectory that stores no network, the command uses the posnet.yaml and
the .posnet of your project, and refuses --reset. It does not look there if you
set -f, --sample, --dir, --tethered or POSNET_DIR.

--sample runs a sample of "posnet init" without writing a file, and --spec
changes its settings. To continue its chain later, repeat these flags.

In the foreground of a terminal, a live screen shows the network. Otherwise, or
with --plain, the command prints a line for each block.

You can edit the manifest while the network runs. Changes to stakes, validators,
builder rules and timeouts take effect when you save the file. The settings for
the ledger, the faucet, staking and guests are fixed when a chain begins. To
change them, start a new chain with "posnet reset".

--seed creates a chain whose draws repeat. With the builder rule "manual", the
same calls then give the same winners and rewards. Anyone can derive the keys of
its validators, so that chain listens only on loopback, also in later runs.

To break the network, run "posnet stop" or "posnet fault" in another terminal.

If you give a COMMAND, posnet runs it once the network is ready. The variable
POSNET_URL holds the address of one node, and POSNET_URLS those of all nodes.
When COMMAND ends, posnet stops the network and exits with the same exit code.

With --tethered, posnet can clean up after a test program that was killed. Set
POSNET_DISPOSABLE_DIR to the absolute path of the working directory. posnet then
deletes that directory if standard input is closed before any data has arrived.
Nodes in it omit fsync, so their data survives a kill, but no power failure.`

const upExamples = `  # run a network
  posnet up

  # run a network with staking
  posnet up --sample staking

  # run tests against a new chain
  posnet up --reset -- go test -count=1 -p 1 ./...

  # get the same winners and rewards in each run
  posnet up --reset --seed 7 --sample staking --spec 'builder: {when: manual}'

  # run in the background until posnet down
  posnet up --detach

  # run until block 10 is final, and print the status as JSON
  posnet init quickstart
  posnet up --until height=10 --timeout 1m -o json

  # run dave with your own build of the node
  posnet up --node dave=bin/node

  # run a second network at the same time, on any free ports
  posnet up --dir other --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0`
