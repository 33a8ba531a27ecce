package test

import "github.com/posnet/posnet/internal/cli/testcommand"

const testHelp = `Run network tests on this host, each on a new network. The tests (PosTest),
their networks (PosNetwork) and any snapshots come from ./posnet.yaml, or from
the files that you name with -f. If those have no network, a test uses that of
posnet.yaml, or the built-in network dev. In a subdirectory that stores no
network, posnet.yaml is that of your project, unless --dir or POSNET_DIR is set.

With a COMMAND and no PosTest, posnet runs a built-in test on your network, or
else on one with the accounts dev0 to dev9. It halts the chain twice, kills
nodes and slows the links. That takes about 40 seconds from the first connection
of COMMAND, and repeats until COMMAND exits, unless you set --repeat=false. To
edit this test, write it to a file with "posnet init application".

Otherwise, if a network has no test, posnet checks that it commits blocks. If it
has a faucet, posnet also sends transfers and checks that they are committed.

In addition to its own expectations, every test fails if:
  - two validators have different blocks at the same height
  - a validator signs conflicting votes or exits, unless the test causes that
  - a transfer is lost
  - a validator has not recovered one minute after the last step

The tests run one after another, on free ports. If you choose ports with flags
such as --api-port, two runs at the same time need different ones.

To compare settings, repeat --vary. Each test then runs with each combination of
the values, and with the same seeds. A table shows the medians, --report has
charts, and --csv all numbers. A combination that fails does not stop the
others. Write values with commas as a YAML list: --vary 'NAME=[A, B]'.
A NAME such as steps.slow.delay.by varies a field of the step slow, which each
test must have. The value replaces the field, and null removes a list or object.

--vary program=bin/stock,bin/posnet compares builds of posnet, such as one with a
changed rule. "posnet manual change-rule" has an example.

posnet refuses two values that would certainly give equal runs, such as those of
a field that each validator overrides.

With real nodes, --runs repeats each combination, and reverses their order in
every second round. --baseline compares each value of the first --vary with its
first value, and does not change the exit code. "posnet manual experiments" has
examples.

To test your own build of the node, use --node with --conformance. A built-in
test then runs your build next to three standard nodes. That test brings its own
validators, so any NAME works. Your manifest only selects features, such as
staking. "posnet manual own-node" lists the checks.

` + testcommand.Help + `

The exit code is 0 if all tests passed, 1 if one failed, and 3 if one could not
run.

If posnet is interrupted or killed, the report files show the verdict Error.
The file of --csv receives the finished runs every second. A command that is
refused leaves that file unchanged.`

const testExamples = `  # run your own tests under the built-in faults
  posnet test --report report.html -- pytest

  # write a manifest, and test its network
  posnet init quickstart
  posnet test --report report.html --junit report.xml

  # write a test with faults, and simulate it with 100 orders of messages
  posnet init no-quorum
  posnet test -f no-quorum.yaml --simulate --seeds 100

  # compare delays of messages and loads
  posnet test -f no-quorum.yaml --simulate --vary latency=0,50ms --vary load.rate=5,10 --csv results.csv

  # run your own tests under these faults
  posnet test -f no-quorum.yaml -- npm test

  # begin the faults when your program is ready, and repeat them until it exits
  posnet test -f no-quorum.yaml --ready-line '^listening' --repeat -- ./soak.sh

  # run a program that expects a node at the default port
  posnet test -f no-quorum.yaml --api-port 9000 -- ./app.sh

  # test your own build of the node among stock validators
  posnet test --node dave=bin/node --conformance`
