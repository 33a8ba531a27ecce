# The advice of a laptop. The type group in ../advice_test.go describes the entries.
- test: cmd/posnet/testdata/long/advice_wallet.txtar
  messages:
    - set --url or POSNET_URL to
    - by adding --network NETWORK
    - "has no block yet: send a transfer, or run"
    - "no keys: create one with"
    - or create a key with
    - get tokens with
    - "is not an account: use dev0"
    - use dev0 to dev99, or a name of
    - "has no key: use dev0, or a name of"
    - not the account of one of your keys
    - for older records, add
    - shows if the epoch is late
    - for more events, add
    - for older events, run
    - "is running: start one with"
    - to stop the whole network, run
    - to start the whole network, run
    - is ready at

- test: cmd/posnet/testdata/checkpoint.txtar
  messages:
    - go back to it with
    - or a reset has deleted it
    - choose another name, or run
    - is unusable
    - continues that chain
    - to copy its accounts

- test: cmd/posnet/testdata/long/set_combinations.txtar
  messages:
    - so its stake and commission cannot change
    - which the last run lacked
    - which the last run had
    - to resume it, run
    - to end the hibernation, run

- test: cmd/posnet/testdata/long/advice_waits.txtar
  messages:
    - to make a block, run
    - to continue the chain, run
    - to end the fault now, run
    - before you send it again, get the result with
    - "a fault stops %s: end it with"
    - (wait for its end, or run
    - "paused during the change: to complete it, run"
    - "is a new validator: to undo that, run"
    - "the builder rule is manual: to reach the height, run"

- test: cmd/posnet/testdata/long/advice_start.txtar
  messages:
    - start one with posnet up, or set --dir
    - start a network with posnet up
    - to delete the current one, add
    - is already running at
    - "is stopped: the next"
    - "requires a running network: start"
    - revert this, or start a new chain with
    - deleted the chain of network
    - revert it, or stop this network with
    - stopped at height
    - "exists: run this copy with"
    - replace it with --reset
    - it must contain one;
    - to start a network with it, set spec.ledger.snapshot
    - add its file with -f; posnet snapshot save
    - "continues its chain: start from it with"
    - "requires files: write the manifest with"
    - edit that file, or name a sample with
    - rename it to posnet.yaml, or name it with -f
    - because posnet up started without it
    - name its manifest with -f, or start a new chain
    - "): restore it, or create a new network with"
    - restore the file, or create a new network with
    - "is missing: restore it, or create a new network with"
    - and there is no quorum without
    - "is not a directory: set"
    - is not a network directory of posnet
    - is neither a file nor a directory
    - name a manifest with -f, a sample with
    - is not ready after
    - "wrote %s: run it with"
    - delete it, or name another file with
    - posnet up
    - posnet up -f %s
    - posnet test -f %s

- test: cmd/posnet/testdata/long/advice_edits.txtar
  messages:
    - spec.ledger.devAccounts funds dev accounts in a new chain
    - set spec.ledger.maxDataBytes in a new chain
    - set spec.staking in a new chain
    - set spec.staking in the manifest of a new network
    - uses the tokens of a key instead
    - "does not respond: increase"
    - the shell has removed the quotes of a request
    - unknown command
    - "%w: see %s --help"
    - "cannot print yaml: use"
    - after a reset, omit --from
    - compare the id with one that you trust
    - compare it with an id that you trust
    - POSNET_URL is not a node of a network
    - "the network is hibernated: set spec.hibernate to false"
    - "is paused or hibernated: set spec.paused"
    - has no genesis file
    - "is shortened: use all 64 hex digits"
    - a height from 1 and 64 hex digits
    - is a shortened account
    - set spec.hibernate to false to run it
    - set spec.hibernate and spec.paused to false
    - name a manifest with -f, or a command
    - is in none of the files
    - set metadata.namespace to one
    - "%s: spec.ledger.snapshot is %s, but no file contains this snapshot: add its file with -f"
    - remove the step or --repeat
    - to run another program here, use

- test: cmd/posnet/testdata/long/advice_others.txtar
  messages:
    - network, run posnet down
    - to check your own, stop the network
    - has not responded at
    - "belongs to another network: restore it"
    - wait until posnet status shows it
    - remove it from spec.validators, which returns
    - set --dir for a local network
    - set --dir for another network
    - name this or another directory with --dir
    - set --network to one of

- test: cmd/posnet/testdata/long/kept_settings.txtar
  messages: [to prune them, to serve them again, "to undo them, run", to undo them and delete the chain]
- test: cmd/posnet/testdata/samples.txtar
  messages: [which its genesis lacks]
- test: cmd/posnet/testdata/pprof.txtar
  messages: [is too old for pprof]
- test: cmd/posnet/testdata/fork_staking.txtar
  messages: ["set --trust HEIGHT:HASH"]
- test: cmd/posnet/testdata/nettest_reports.txtar
  messages: [posnet test %s]
- test: cmd/posnet/testdata/nettest_ports.txtar
  messages: [is for tests on this host]
- test: cmd/posnet/selection_test.go
  messages:
    - start network %s with %s
    - to delete its chain, add
    - use that of a parent directory with
    - for the network of this project, set
    - "is stopped: start it with"
    - "stays stopped: start it with"
- test: cmd/posnet/screen_advice_test.go
  messages: [posnet status, posnet mint dev0 100, posnet send --from dev0 --to dev1 50, prints the logs]
- test: cmd/posnet/testdata/long/advice_settings.txtar
  messages: [set spec.console.enabled and spec.console.guests]
- test: internal/cli/lab/requirements/advice_test.go
  messages:
    - If it is only slow, increase --timeout
    - use json.dumps
    - speed up the server
    - For the homework, add --span
- test: node/genesis/genesis_test.go
  messages: [set params.openAccounts]
- test: test/javascript/testdata/reasons.test.js
  messages: ["to wait, set networkId"]
- test: client/python/tests/test_fixture.py
  messages: [set spec.ledger.devAccounts in its manifest]
- test: posnettest/posnettest_test.go
  messages: ["posnettest: there is no account"]

- mention: It names the command that has failed or has caused something.
  messages:
    - has ended before the network was ready
    - new chain with the settings of posnet set
    - applied the settings of posnet set
    - keeps a network in this directory
    - posnet fault
    - posnet fault %s█
    - cannot listen for posnet stop
    - cannot read the result of posnet %s
    - "go tool posnet: %s"
    - "posnet up: %w: %s"
- mention: It says what a command or flag is for, and asks for nothing.
  messages:
    - no file has its accounts
    - posnet test runs it, unless
    - posnet up runs it
    - must be a sample of posnet init
    - posnet init application writes such a test
    - --cursor continues
    - (set by --network or --genesis)
- mention: The pattern matches by chance.
  messages:
    - "%s has run %s"
    - has no validator of this name to run
    - an account of every network with devAccounts
    - name certificate.round
    - there is no validator ${

- unfollowed: It needs a race, or a failure of the host or the terminal.
  messages:
    - the data is deleted, but
    - "live screen: %w"
    - another process has locked
    - does not respond after its start
    - end its process posnet up
    - "network %s stopped: the next"
    - the load ended before its first transfer
- unfollowed: It needs a full disk, a full pool or a huge proof.
  messages:
    - "and never prunes: free some space"
    - free some space or raise storage.size
    - too many records are waiting
    - start it at a later block with --trust
- unfollowed: It makes Go download or compile a program.
  messages:
    - profile it with
    - go tool pprof http
    - go tool pprof -diff_base
    - build the program with go build
    - go get -tool
- unfollowed: It opens a port to other hosts.
  messages: [posnet up --host 0.0.0.0]
- unfollowed: It needs a node of an older release.
  messages: [the node does not report the amounts, is too old for the genesis]
- unfollowed: test/page/views_test.go verifies the downloaded proof, but not with the command.
  messages: ["posnet proof --check ${file}"]
- unfollowed: cmd/posnet/testdata/fork_staking.txtar makes such a fork, but the commands reject the record before a node does.
  messages: [fork it with spec.staking]

- test: test/install/wheel_test.go
  messages: [with pip install --force-reinstall]
