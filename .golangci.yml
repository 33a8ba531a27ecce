# Linters for `make lint`. depguard enforces the layers: which packages may import which.
version: "2"

run:
  relative-path-mode: gomod
  build-tags: [e2e, failpoints] # test-only code follows the same rules

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - depguard
    - durationcheck
    - errorlint
    - forbidigo
    - funlen
    - gocognit
    - misspell
    - nolintlint
    - revive
    - unconvert

  settings:
    depguard:
      # In "files", "**" matches any number of directories. In lax mode, an import is allowed unless a
      # "deny" entry matches its path by prefix and no longer "allow" entry does.
      rules:
        # Pure packages have no side effects, so that the simulator can replay a run exactly.
        pure:
          list-mode: lax
          files:
            - "!$test"
            - "${base-path}/internal/control/converge/*.go"
            - "${base-path}/internal/protocol/liveness/**"
            - "${base-path}/internal/manifests/stakeplan/**"
            - "${base-path}/internal/protocol/staking/**"
            - "${base-path}/internal/networktests/testfault/**"
            - "${base-path}/node/lottery/**"
            - "${base-path}/node/consensus/**"
            - "${base-path}/node/ledger/**"
            - "${base-path}/node/validation/**"
            - "${base-path}/node/replay/**"
            - "${base-path}/controllers/topology/**"
            - "${base-path}/controllers/resources/**"
            - "${base-path}/controllers/rollout/**"
            - "${base-path}/controllers/conditions/**"
            - "${base-path}/controllers/testrun/**"
          deny:
            - {pkg: net$, desc: "a pure package does not use the network"}
            - {pkg: net/, desc: "a pure package does not use the network"}
            - {pkg: github.com/gorilla/websocket, desc: "a pure package does not use the network"}
            - {pkg: os$, desc: "a pure package reads neither files nor the environment"}
            - {pkg: os/, desc: "a pure package starts no processes and handles no signals"}
            - {pkg: io/ioutil, desc: "a pure package reads no files"}
            - {pkg: syscall, desc: "a pure package makes no system calls"}
            - {pkg: golang.org/x/sys, desc: "a pure package makes no system calls"}
            - {pkg: github.com/cockroachdb/pebble, desc: "a pure package does not use the disk"}
            - {pkg: sync$, desc: "a pure package runs in the goroutine of its caller and needs no locks"}
            - {pkg: sync/, desc: "a pure package runs in the goroutine of its caller and needs no atomics"}
            - {pkg: golang.org/x/sync, desc: "a pure package starts no goroutines"}
            - {pkg: context$, desc: "a pure package does not block, so there is nothing to cancel"}
            - {pkg: math/rand, desc: "a pure package receives randomness in events"}
            - {pkg: crypto/rand, desc: "a pure package receives randomness in events"}
            - {pkg: log$, desc: "a pure package returns events instead of logging"}
            - {pkg: log/, desc: "a pure package returns events instead of logging"}
            - {pkg: github.com/go-logr, desc: "a pure package returns events instead of logging"}
            - {pkg: github.com/posnet/posnet/node/failpoint, desc: "a pure package has no side effects that a crash could interrupt"}
            - {pkg: k8s.io/klog, desc: "a pure package returns events instead of logging"}
            - {pkg: github.com/prometheus, desc: "the caller of a pure package maintains the metrics"}

        # The node does not depend on Kubernetes or on the code that starts it.
        node:
          list-mode: lax
          files: ["${base-path}/node/**", "!${base-path}/cmd/**"]
          allow: [sigs.k8s.io/json] # encoding/json with strict errors; it does not import Kubernetes
          deny:
            - {pkg: k8s.io, desc: "the node does not depend on Kubernetes"}
            - {pkg: sigs.k8s.io, desc: "the node does not depend on Kubernetes"}
            - {pkg: github.com/posnet/posnet/api, desc: "the node reads its genesis and configuration, not a manifest"}
            - {pkg: github.com/posnet/posnet/config, desc: "the node reads its genesis and configuration, not a manifest"}
            - {pkg: github.com/posnet/posnet/controllers, desc: "the node does not depend on the code that starts it"}
            - {pkg: github.com/posnet/posnet/devnet, desc: "the node does not depend on the code that starts it"}

        # Layers within the node.
        types:
          list-mode: lax
          files: ["${base-path}/node/types/**", "${base-path}/node/lottery/**", "${base-path}/node/failpoint/**", "${base-path}/node/clock/**", "${base-path}/node/errdefs/**", "${base-path}/node/internal/workcount/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/, github.com/posnet/posnet/node/internal/signaturecache, github.com/posnet/posnet/node/internal/workcount, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/lottery]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "base packages import no other packages of this module"}
        base:
          list-mode: lax
          files: ["${base-path}/node/genesis/**", "${base-path}/node/config/**", "${base-path}/node/consensus/**", "${base-path}/node/store/**", "${base-path}/node/p2p/**", "!$test"]
          allow:
            - github.com/posnet/posnet/internal/
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/failpoint
            - github.com/posnet/posnet/node/store
            - github.com/posnet/posnet/node/quota
            - github.com/posnet/posnet/node/internal/pacing
            - github.com/posnet/posnet/node/internal/workcount
          deny:
            - {pkg: github.com/posnet/posnet, desc: "within this module, this package imports only base packages"}
        blockmeta:
          list-mode: lax
          files: ["${base-path}/node/blockmeta/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/lottery, github.com/posnet/posnet/node/ledger, github.com/posnet/posnet/node/store]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "programs other than the node use this package to read a data directory"}
        staking:
          list-mode: lax
          files: ["${base-path}/internal/protocol/staking/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/genesis]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the rules of staking depend only on records and the genesis"}
        ledger:
          list-mode: lax
          files: ["${base-path}/node/ledger/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/genesis, github.com/posnet/posnet/node/lottery, github.com/posnet/posnet/internal/protocol/staking]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "within this module, the ledger imports only node/types, node/genesis, node/lottery and internal/protocol/staking"}
        validation:
          list-mode: lax
          files: ["${base-path}/node/validation/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/genesis, github.com/posnet/posnet/node/lottery, github.com/posnet/posnet/node/ledger]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "within this module, this package imports only node/types, node/genesis, node/lottery and node/ledger"}
        replay:
          list-mode: lax
          files: ["${base-path}/node/replay/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/genesis, github.com/posnet/posnet/node/lottery, github.com/posnet/posnet/node/ledger, github.com/posnet/posnet/node/validation]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "re-execution does not depend on the source of the blocks"}
        pool:
          list-mode: lax
          files: ["${base-path}/node/blockbuilder/**", "${base-path}/node/pool/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/ledger, github.com/posnet/posnet/node/errdefs]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the pool and the block builder depend only on records and the ledger"}
        servers:
          list-mode: lax
          files: ["${base-path}/node/rpc/**", "${base-path}/node/console/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/genesis, github.com/posnet/posnet/node/rpc, github.com/posnet/posnet/node/errdefs, github.com/posnet/posnet/node/quota, github.com/posnet/posnet/node/internal/fairqueue, github.com/posnet/posnet/node/internal/accountfilter, github.com/posnet/posnet/node/internal/blockstats, github.com/posnet/posnet/node/console, github.com/posnet/posnet/node/web]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the servers for clients access the node only through their Backend interface"}
        peers:
          list-mode: lax
          files: ["${base-path}/node/peers/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/clock, github.com/posnet/posnet/node/errdefs]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the peer tracker only stores what the engine and the sync packages report to it"}
        doublesign:
          list-mode: lax
          files: ["${base-path}/node/doublesign/**", "!$test"]
          allow: [github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/clock, github.com/posnet/posnet/node/peers]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "double-sign protection decides from the reports of the peers alone"}
        sync:
          list-mode: lax
          files: ["${base-path}/node/blocksync/**", "${base-path}/node/statesync/**", "!$test"]
          allow:
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/blockmeta
            - github.com/posnet/posnet/node/clock
            - github.com/posnet/posnet/node/ledger
            - github.com/posnet/posnet/node/internal/pacing
            - github.com/posnet/posnet/node/p2p
            - github.com/posnet/posnet/node/peers
            - github.com/posnet/posnet/node/store
            - github.com/posnet/posnet/node/validation
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the sync packages reach the chain through an interface, so that the simulator can run them"}
        chain:
          list-mode: lax
          files: ["${base-path}/node/chain/**", "${base-path}/node/fairness/**", "!$test"]
          allow:
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/blockmeta
            - github.com/posnet/posnet/node/clock
            - github.com/posnet/posnet/node/errdefs
            - github.com/posnet/posnet/node/failpoint
            - github.com/posnet/posnet/node/genesis
            - github.com/posnet/posnet/internal/protocol/staking
            - github.com/posnet/posnet/node/internal/blockstats
            - github.com/posnet/posnet/node/internal/equivocation
            - github.com/posnet/posnet/node/internal/eventlog
            - github.com/posnet/posnet/node/ledger
            - github.com/posnet/posnet/node/lottery
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/store
            - github.com/posnet/posnet/node/validation
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the chain does not depend on the source and the readers of its blocks"}
        eventlog:
          list-mode: lax
          files: ["${base-path}/node/internal/eventlog/**", "!$test"]
          allow:
            - github.com/posnet/posnet/internal/protocol/staking
            - github.com/posnet/posnet/node/blockmeta
            - github.com/posnet/posnet/node/errdefs
            - github.com/posnet/posnet/node/genesis
            - github.com/posnet/posnet/node/ledger
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/store
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/validation
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the events need only the store and the rules, so that the simulator has them"}
        records:
          list-mode: lax
          files: ["${base-path}/node/admission/**", "${base-path}/node/recordfetch/**", "${base-path}/node/guests/**", "!$test"]
          allow:
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/blockmeta
            - github.com/posnet/posnet/node/chain
            - github.com/posnet/posnet/node/clock
            - github.com/posnet/posnet/node/errdefs
            - github.com/posnet/posnet/node/ledger
            - github.com/posnet/posnet/node/p2p
            - github.com/posnet/posnet/node/peers
            - github.com/posnet/posnet/node/pool
            - github.com/posnet/posnet/node/store
          deny:
            - {pkg: github.com/posnet/posnet, desc: "these packages add records to the pool and depend neither on consensus nor on client APIs"}
        faults:
          list-mode: lax
          files: ["${base-path}/node/faults/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/p2p, github.com/posnet/posnet/node/rpc/message]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "faults affect the connections only, so that the rest of the node behaves as in production"}
        query:
          list-mode: lax
          files: ["${base-path}/node/query/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet/node/engine, desc: "queries do not depend on the code that changes the chain"}
            - {pkg: github.com/posnet/posnet/node/rpc$, desc: "queries return kinds of errors, not API statuses"}
        engine:
          list-mode: lax
          files: ["${base-path}/node/engine/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet/node/sim, desc: "the simulator is for tests"}
            - {pkg: github.com/posnet/posnet/client, desc: "the client library is for programs other than the node"}
        engine-parts:
          list-mode: lax
          files:
            - "${base-path}/node/internal/duties/**"
            - "${base-path}/node/internal/evidence/**"
            - "${base-path}/node/internal/health/**"
            - "${base-path}/node/internal/peering/**"
            - "${base-path}/node/internal/proposals/**"
            - "${base-path}/node/internal/proposer/**"
            - "${base-path}/node/internal/voting/**"
            - "!$test"
          deny:
            - {pkg: github.com/posnet/posnet/node/engine, desc: "a part of the engine gets what it needs in its configuration"}
            - {pkg: github.com/posnet/posnet/node/sim, desc: "the simulator is for tests"}
            - {pkg: github.com/posnet/posnet/client, desc: "the client library is for programs other than the node"}

        # Layers outside the node.
        api:
          list-mode: lax
          files: ["${base-path}/api/**", "${base-path}/config/**", "!${base-path}/node/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the API types import no other packages of this module"}
        client:
          list-mode: lax
          files: ["${base-path}/client/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/rpc/, github.com/posnet/posnet/node/genesis, github.com/posnet/posnet/node/validation, github.com/posnet/posnet/node/ledger, github.com/posnet/posnet/node/stateproof, github.com/posnet/posnet/client]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the client uses only the messages, the genesis, the ledger and the validation rules of the node"}
            - {pkg: k8s.io, desc: "the client does not depend on Kubernetes"}
        posnettest:
          list-mode: lax
          files: ["${base-path}/posnettest/**", "!$test"]
          allow: [github.com/posnet/posnet/client, github.com/posnet/posnet/node/types, github.com/posnet/posnet/node/rpc/message]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the tests of users compile only the client"}
        desired-state:
          list-mode: lax
          files: ["${base-path}/controllers/topology/**", "${base-path}/controllers/resources/**", "${base-path}/controllers/rollout/**", "${base-path}/controllers/conditions/**", "${base-path}/controllers/testrun/**", "!$test"]
          allow:
            - github.com/posnet/posnet/internal/
            - github.com/posnet/posnet/api
            - github.com/posnet/posnet/controllers/topology
            - github.com/posnet/posnet/controllers/rollout
            - github.com/posnet/posnet/node/blockbuilder
            - github.com/posnet/posnet/node/config
            - github.com/posnet/posnet/node/genesis
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/types
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the desired state depends on data only"}
            - {pkg: k8s.io/client-go, desc: "the desired state is computed without a cluster"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "the desired state is computed without a cluster"}
        nodemonitor:
          list-mode: lax
          files: ["${base-path}/controllers/nodemonitor/**", "!$test"]
          allow:
            - github.com/posnet/posnet/api
            - github.com/posnet/posnet/client
            - github.com/posnet/posnet/controllers/conditions
            - github.com/posnet/posnet/internal/control/timing
            - github.com/posnet/posnet/controllers/topology
            - github.com/posnet/posnet/controllers/stakesync
            - github.com/posnet/posnet/controllers/testrun
            - github.com/posnet/posnet/internal/control/poll
            - github.com/posnet/posnet/internal/manifests/stakeplan
            - github.com/posnet/posnet/loadgen/testload
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/types
          deny:
            - {pkg: github.com/posnet/posnet, desc: "nodes are polled through their client API only"}
            - {pkg: k8s.io/client-go, desc: "the monitor also runs without a cluster"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "the monitor also runs without a cluster"}
        poll:
          list-mode: lax
          files: ["${base-path}/internal/control/poll/**", "!$test"]
          allow:
            - github.com/posnet/posnet/api
            - github.com/posnet/posnet/controllers/conditions
            - github.com/posnet/posnet/controllers/testrun
            - github.com/posnet/posnet/controllers/topology
            - github.com/posnet/posnet/internal/basics/printable
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/types
          deny:
            - {pkg: github.com/posnet/posnet, desc: "a poll reaches nodes through interfaces, so that the simulator can run it"}
            - {pkg: net$, desc: "the driver of a poll owns the connections"}
            - {pkg: net/, desc: "the driver of a poll owns the connections"}
            - {pkg: sync$, desc: "the driver of a poll owns the goroutines"}
        failover:
          list-mode: lax
          files: ["${base-path}/internal/nodeaccess/failover/**", "!$test"]
          allow: [github.com/posnet/posnet/internal/protocol/nodestatus, github.com/posnet/posnet/internal/nodeaccess/nodeurl, github.com/posnet/posnet/node/rpc/message, github.com/posnet/posnet/node/types]
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the client imports this package, and passes its function to dial"}
        loadgen:
          list-mode: lax
          files: ["${base-path}/loadgen/**", "!$test"]
          allow:
            - github.com/posnet/posnet/api
            - github.com/posnet/posnet/client
            - github.com/posnet/posnet/controllers/testrun
            - github.com/posnet/posnet/internal/
            - github.com/posnet/posnet/loadgen
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/node/rpc/message
          deny:
            - {pkg: github.com/posnet/posnet, desc: "the load generator uses only the client API"}
        operator:
          list-mode: lax
          files: ["${base-path}/controllers/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet/devnet, desc: "the operator does not depend on devnet"}
            - {pkg: github.com/posnet/posnet/node$, desc: "nodes run in pods"}
            - {pkg: github.com/posnet/posnet/node/engine, desc: "the operator uses only the files and the client API of nodes"}
            - {pkg: github.com/posnet/posnet/node/consensus, desc: "the operator uses only the files and the client API of nodes"}
            - {pkg: github.com/posnet/posnet/node/ledger, desc: "the operator uses only the files and the client API of nodes"}
            - {pkg: github.com/posnet/posnet/node/p2p, desc: "the operator uses only the files and the client API of nodes"}
            - {pkg: github.com/posnet/posnet/node/store, desc: "the operator uses only the files and the client API of nodes"}
        apply:
          list-mode: lax
          files: ["${base-path}/controllers/apply/**", "!$test"]
          allow:
            - github.com/posnet/posnet/api
            - github.com/posnet/posnet/controllers/resources
            - github.com/posnet/posnet/node/types
            - github.com/posnet/posnet/internal/manifests/inherit
          deny:
            - {pkg: github.com/posnet/posnet, desc: "this package writes objects, and does not decide which"}
        stakesync:
          list-mode: lax
          files: ["${base-path}/controllers/stakesync/**", "${base-path}/internal/control/authority/**", "!$test"]
          allow:
            - github.com/posnet/posnet/client
            - github.com/posnet/posnet/controllers/topology
            - github.com/posnet/posnet/internal/control/authority
            - github.com/posnet/posnet/internal/manifests/stakeplan
            - github.com/posnet/posnet/node/rpc/message
            - github.com/posnet/posnet/node/types
          deny:
            - {pkg: github.com/posnet/posnet, desc: "stakes change through the client API only"}
            - {pkg: k8s.io, desc: "stakes also change where there is no cluster"}
            - {pkg: sigs.k8s.io, desc: "stakes also change where there is no cluster"}
        verify:
          list-mode: lax
          files: ["${base-path}/verify/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet/node/engine, desc: "verification shares the validation rules with the engine, not its code"}
            - {pkg: github.com/posnet/posnet/controllers, desc: "verification does not depend on the code that runs nodes"}
            - {pkg: github.com/posnet/posnet/devnet, desc: "verification does not depend on the code that runs nodes"}
            - {pkg: k8s.io, desc: "verification does not depend on Kubernetes"}
        cmd:
          list-mode: lax
          files: ["!${base-path}/cmd/**", "!${base-path}/hack/**", "!${base-path}/test/**"]
          deny:
            - {pkg: github.com/posnet/posnet/cmd, desc: "no package imports a command"}
        cli:
          list-mode: lax
          files: ["!${base-path}/cmd/**", "!${base-path}/internal/cli/**", "!$test"]
          deny:
            - {pkg: github.com/posnet/posnet/internal/cli, desc: "only the programs import the commands"}
        kubectl:
          list-mode: lax
          files: ["${base-path}/cmd/posnet/**", "${base-path}/internal/cli/**", "!$test"]
          deny:
            - {pkg: k8s.io/client-go, desc: "kubectl posnet uses the user's kubectl, which keeps the program small"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "kubectl posnet uses the user's kubectl, which keeps the program small"}
        devnet:
          list-mode: lax
          files: ["${base-path}/devnet/**", "!$test"]
          allow: [github.com/posnet/posnet/controllers/topology, github.com/posnet/posnet/controllers/conditions, github.com/posnet/posnet/controllers/nodemonitor, github.com/posnet/posnet/controllers/rollout, github.com/posnet/posnet/controllers/stakesync, github.com/posnet/posnet/controllers/testrun, github.com/posnet/posnet/controllers/validation]
          deny:
            - {pkg: github.com/posnet/posnet/controllers, desc: "devnet uses only packages that need no cluster"}
            - {pkg: k8s.io/client-go, desc: "devnet needs no cluster"}

        testhelpers:
          list-mode: lax
          files: ["!$test", "!${base-path}/**/*test/**", "!${base-path}/posnettest/**", "!${base-path}/hack/**", "!${base-path}/test/**"]
          deny:
            - {pkg: testing$, desc: "test helpers belong in a package named *test, which no program imports"}
            - {pkg: pgregory.net/rapid, desc: "test helpers belong in a package named *test, which no program imports"}
            - {pkg: github.com/rogpeppe/go-internal, desc: "test helpers belong in a package named *test, which no program imports"}
            - {pkg: go.uber.org/goleak, desc: "test helpers belong in a package named *test, which no program imports"}

    errcheck:
      # If closing a connection or setting a deadline fails, the next read or write returns an
      # error. Errors of printing to a terminal have no consequence.
      exclude-functions:
        - (net.Conn).Close
        - (*github.com/posnet/posnet/node/p2p.conn).Close
        - (net.Conn).SetDeadline
        - (net.Conn).SetReadDeadline
        - (net.Conn).SetWriteDeadline
        - (net.Listener).Close
        - (*net/http.Server).Close
        - (*github.com/gorilla/websocket.Conn).Close
        - (*github.com/gorilla/websocket.Conn).SetReadDeadline
        - (*github.com/gorilla/websocket.Conn).SetWriteDeadline
        - (*github.com/gorilla/websocket.Conn).WriteControl
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln

    forbidigo:
      analyze-types: true
      # These apply only to the packages that the simulator runs, see exclusions.
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          pkg: ^time$
          msg: use the time of the event, or node/clock, so that the simulator can run this package
        - pattern: ^fmt\.(Print|Printf|Println|Scan.*)$
          pkg: ^fmt$
          msg: these packages return events or use a logger instead of printing

    funlen:
      lines: 80
      statements: 50
      ignore-comments: true

    gocognit:
      min-complexity: 25

    nolintlint:
      require-explanation: true
      require-specific: true

    staticcheck:
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -QF1001, -QF1008] # without matters of taste

    revive:
      enable-default-rules: false
      rules:
        - name: exported
          arguments: [disableStutteringCheck, disableChecksOnConstants]
        - name: package-comments
        - name: context-as-argument
        - name: dot-imports
        - name: error-naming
        - name: error-strings
        - name: errorf
        - name: increment-decrement
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unreachable-code
        - name: file-length-limit
          arguments: [{max: 450}]

  exclusions:
    generated: strict
    rules:
      # A deferred Close after reading or after another error: its own error has no consequence.
      - linters: [errcheck]
        source: "defer .*\\.Close\\(\\)"
      # forbidigo applies only to the packages that the simulator runs, and to pure packages.
      - linters: [forbidigo]
        path-except: "(internal/(authority|converge|poll|staking)|node/(types|lottery|consensus|ledger|validation|replay|peers|doublesign|blocksync|statesync|chain|fairness|admission|recordfetch|guests|query|pool|engine|internal/(duties|equivocation|evidence|health|misbehavior|peering|proposals|proposer|voting))|controllers/(topology|resources|rollout|conditions|testrun))/.*\\.go$"
      # Tests may be long and need no doc comments.
      - path: _test\.go$
        linters: [errcheck, errorlint, forbidigo, funlen, gocognit, revive]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt]
  exclusions:
    generated: strict
