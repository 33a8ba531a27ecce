# Each example of the help, and each command that a help text quotes. examples.go describes the fields.
# cmd/posnet/help_test.go provides the scripts users-program and start-network.
sessions:
  - name: lab
    places: [laptop]
    programs: [python3]
    rows:
      - run: posnet lab init
        effect: grep 'The assignment' lab.md && grep 'class Ledger' skeleton.py
      - setup: rm lab.md skeleton.py
        run: posnet lab init --lang zh
        effect: grep 实验要求 lab.md
      - run: posnet lab init --servers 3
        effect: grep -e --peers lab2.md
      - setup: cp "$(dirname "$SOLUTION")/solution2.py" server.py
        run: posnet lab check --servers 3 -- python3 server.py
        prints: ^Passed
      - setup: cp "$SOLUTION" server.py
        run: posnet lab check -- python3 server.py
        prints: &allMet ^Passed
      - setup: mkdir -p handins/ann; cp server.py handins/ann
        run: posnet lab check --each "handins/*" --csv marks.csv -- python3 server.py
        effect: grep ann marks.csv
      - setup: python3 server.py >server.log 2>&1 & echo $! >pid; until grep listening server.log; do sleep 0.2; done
        run: posnet lab check ws://localhost:9000/ws
        prints: *allMet
        effect: kill $(cat pid)

  - name: manual
    places: [laptop, cluster]
    rows:
      - {run: posnet manual, prints: getting-started}
      - {run: posnet manual getting-started, prints: posnet up}
      - {run: 'posnet manual "api#errors"', prints: '^#+ Errors'}
      - {run: posnet manual bookmark, prints: 'manual "build#'}

  - name: pages
    places: [laptop]
    rows:
      - {run: posnet manual api, prints: merge}
      - {run: posnet manual lab, prints: prev_hash}
      - {run: posnet manual lab2, prints: --peers}
      - {run: posnet manual change-rule, prints: --vary program}
      - {run: posnet manual experiments, prints: --vary}
      - {run: posnet manual cluster-experiments, prints: temporary network}
      - {run: posnet manual test-your-app, prints: --advance}
      - {run: posnet manual own-node, prints: --conformance}
      - {run: posnet manual nodes-by-hand, prints: posnet node --genesis}

  - name: homework
    places: [laptop]
    programs: [python3]
    rows:
      - setup: python3 "$SOLUTION" --span 10 >server.log 2>&1 & echo $! >pid; until grep listening server.log; do sleep 0.2; done
        run: posnet lab check ws://localhost:9000/ws --span 10s
        prints: *allMet
        effect: kill $(cat pid)

  - name: up
    places: [laptop]
    rows:
      - run: posnet up
        until: posnet send --network dev --from dev0 --to dev1 1
        effect: "! posnet status"
      - setup: printf '#!/bin/sh\necho "$*"; posnet balance dev1; posnet mint dev1 1' >bin/go; chmod +x bin/go
        run: posnet up --reset -- go test -count=1 -p 1 ./...
        prints: "^test -count=1 -p 1 ./...\n1000000$"
      - run: posnet up --detach
        effect: posnet status --url 127.0.0.1:9000
      - run: posnet up --dir other --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0
        until: test "$(posnet balance dev1 --dir other)" -lt "$(posnet balance dev1)"
      - setup: posnet snapshot save monday > monday.yaml
        run: posnet reset
        effect: test $(posnet balance dev1) = 1000000
      - run: posnet reset --snapshot monday.yaml
        effect: test $(posnet balance dev1) -gt 1000000
      - run: posnet checkpoint save prepared
        prints: saved checkpoint prepared
      - run: posnet checkpoint list
        prints: "prepared +0 "
      - setup: posnet mint dev50 1
        run: posnet revert prepared
        effect: test $(posnet balance dev50) = 0
      - run: posnet checkpoint delete prepared
        effect: "! posnet revert prepared"
      - run: posnet down
        effect: "! posnet status"
      - run: posnet up --sample staking
        until: posnet delegations dev0 --network staking
      - run: "posnet up --reset --seed 7 --sample staking --spec 'builder: {when: manual}'"
        until: posnet mine --network staking && posnet block 1 --network staking | grep carol
      - run: posnet init quickstart
        effect: "grep 'name: quickstart' posnet.yaml"
      - run: posnet up --until height=10 --timeout 1m -o json
        prints: '"height": 1\d'
      - run: posnet verify .posnet/quickstart
        prints: (?s)alice.*dave
      - setup: printf '#!/bin/sh\nexec own-node "$@"' >bin/node; chmod +x bin/node
        run: posnet up --node dave=bin/node
        until: posnet status --url 127.0.0.1:9003; posnet logs quickstart/dave | grep 'hello from process'

  - name: chain
    places: [laptop]
    programs: [jq]
    rows:
      - run: posnet init
        effect: posnet up --detach; posnet status --network dev
      - setup: posnet key new mine
        run: posnet mint mine 100
        effect: test $(posnet balance mine) = 100
      - {run: posnet status, prints: "(?s)dev.*alice.*dave"}
      - {run: posnet status --url 127.0.0.1:9001 -o json, effect: test $(jq -r .status.name out) = bob}
      - {run: posnet call pool, prints: '"status":200'}
      - {setup: posnet mint dev5 100, run: posnet call blocks start=1, prints: '"amount":100\b'}
      - run: posnet call '{"op":"blocks","args":{"start":1}}'
        prints: '"amount":100\b'
      - setup: echo '{"op":"status"}' >request.json
        run: posnet call -f request.json
        prints: networkId
        effect: jq -r 'first(.. | .networkId? // empty)' out >id
      - {run: posnet verify, effect: grep -f id out}
      - {run: posnet verify 127.0.0.1:9001 --plot draws.svg -o json, effect: grep -f id out; grep '<svg' draws.svg}
      - run: posnet verify 127.0.0.1:9001 --trust 4711:0db5ed1dab0b1c2ad2c1c8e0a6e3d41d25ba6c04d6e8de54b29f5ea0c1b5f24b
        with:
          4711:0db5ed1dab0b1c2ad2c1c8e0a6e3d41d25ba6c04d6e8de54b29f5ea0c1b5f24b: 1:$(posnet block 1 -o json | jq -r .hash)
        effect: grep -f id out
      - setup: posnet send --from dev0 --to dev1 50 -o json | jq -r .id >record
        run: posnet proof 1e2f72e0ccc29cb02d7642145e97a3235f78698d30ece7567a2f4f144ecd79d1 --write proof.json
        with: {1e2f72e0ccc29cb02d7642145e97a3235f78698d30ece7567a2f4f144ecd79d1: $(cat record)}
        effect: test -s proof.json
      - run: posnet proof --check proof.json --network 2f782beca6c497e09ee1b67bd6a1202048f19e97f7e1364a58d415ce7b3ecd9e
        with: {2f782beca6c497e09ee1b67bd6a1202048f19e97f7e1364a58d415ce7b3ecd9e: $(cat id)}
        effect: grep -f record out
      - {run: posnet mine 200, effect: posnet block 200}
      - {run: posnet stop bob, effect: "! posnet call pool --url 127.0.0.1:9001"}
      - {run: posnet start bob, effect: posnet status --url 127.0.0.1:9001}
      - {run: posnet logs, prints: "(?s)alice.*bob"}
      - {run: posnet logs bob --tail 20 --follow, until: posnet stop bob; posnet start bob; test $(wc -l <out) -gt 20}
      # On a terminal, the user confirms the id instead.
      - run: posnet fork ws://node.example:9000/ws
        with: {"ws://node.example:9000/ws": "ws://127.0.0.1:9000/ws --network $(cat id)"}
        until: &isForked test "$(posnet balance mine --network dev-fork)" = 100
      - run: posnet up -f FILE
        setup: posnet down dev
        with: {FILE: .posnet/dev-fork.yaml}
        until: *isForked
      - setup: |
          rm -r .posnet/dev-fork*; posnet up --detach
          printf '#!/bin/sh\ntouch used; exec posnet "$@"' >new-posnet; chmod +x new-posnet
        run: posnet fork node.example:9000 --binary ./new-posnet
        with: {"node.example:9000": "127.0.0.1:9000 --network $(cat id)"}
        until: *isForked
        effect: test -e used

  - name: set
    places: [laptop]
    programs: [jq]
    rows:
      - {run: posnet init classroom, effect: posnet up --detach; posnet status --network classroom}
      # The changes of validators come first, because an idle chain is their harder case.
      - &stake
        run: 'posnet set "validators: [{name: dave, stake: 60}]"'
        effect: posnet mine 2; posnet status | grep -E 'dave +60 '
      - &remove
        run: posnet set --remove dave
        effect: | # the others can still list dave as a peer for a moment
          posnet mine 2; posnet status >status; test -z "$(grep -E '^dave +[0-9]' status)"
          while grep ^dave status; do sleep 0.5; posnet status >status; done
      - &builder
        run: 'posnet set "builder: {when: idle >= duration(''2s'')}"'
        effect: posnet watch --count 2
      - &reward
        run: 'posnet set --reset "ledger: {blockReward: 10}"'
        effect: posnet call genesis | grep '"blockReward":10\b'
      - {<<: *builder, setup: posnet down; rm -r posnet.yaml .posnet; posnet up --detach}
      - *stake
      - *remove
      - *reward

  - name: wallet
    places: [laptop, forwarded]
    programs: [jq, sha256sum]
    rows:
      - {run: posnet version, prints: '\d+\.\d+'}
      - {run: posnet key new mine, effect: posnet key list | grep mine}
      - {run: posnet key list, prints: 'mine +\w{64}'}
      - {run: posnet key list --dev -o json, prints: '"dev99"'}
      - {run: posnet key export mine, prints: '^\w{64}$'}
      - setup: posnet key export mine >secret.txt
        run: posnet key import phone < secret.txt
        effect: posnet key export phone | cmp - secret.txt
      - {setup: start-network, run: posnet balance dev0, prints: ^1000000$}
      - {run: posnet send --from dev0 --to dev1 50, effect: test $(posnet balance dev1) = 1000050}
      - {run: posnet send --from dev0 --to dev1 50 --data order-17, effect: posnet history dev1 | grep order-17}
      - {run: posnet block, prints: order-17}
      - {run: posnet history dev0, prints: order-17}
      - setup: echo signed >contract.pdf
        run: sha256sum contract.pdf | posnet send --from dev0 --data-file -
        effect: posnet history dev0 -o json | grep $(sha256sum contract.pdf | od -An -v -tx1 | tr -d ' \n')
      - {setup: posnet mint mine 7, run: posnet balance mine -o json, prints: '"balance": 7\b'}
      - {setup: "posnet mint label:shop 8", run: "posnet history label:shop --limit 100 -o json", prints: '"amount": 8\b'}
      - {setup: posnet mine 12, run: posnet block 12 -o json, prints: '"index": 12\b'}
      - {run: posnet block 12 --rounds, prints: 'block 12\b'}
      - {run: posnet block --rounds, prints: 'block \d+ is (next|in progress)'}
      - {run: posnet watch, until: "posnet mine; grep -E 'alice|bob|carol|dave' out"}
      - {run: posnet snapshot save monday > monday.yaml, effect: "grep 'name: monday' monday.yaml"}
      - setup: |
          posnet stop carol; posnet stop dave
          posnet send --from dev0 --to dev2 9 --timeout 2s -o json >receipt.json || test $? = 3
          posnet start carol; posnet start dave
        run: posnet resolve --from dev0 "$(jq -r .pending receipt.json)"
        effect: test $(posnet balance dev2) = 1000009
      - {run: posnet load --rate 50 --for 10s -o json, prints: '"committed": [45]\d\d\b'}
      - {run: posnet load --rate 500 --for 1m, with: {1m: 1s}, prints: '\b[45]\d\d\b'} # a minute would occupy a small host

  - name: staking
    places: [laptop, forwarded]
    programs: [jq]
    rows:
      - setup: start-network --sample staking
        run: posnet delegate --from dev0 --to dave 1000
        effect: test $(posnet balance dev0) = 999000
      - {run: posnet delegations dev0, prints: 'dave.* 1,?\d{3}\b'}
      - {run: posnet watch --count 1 -o json, effect: jq -e .height out}
      - {run: posnet events --account dev0 --follow -o json, until: posnet mine 20; grep '"bond"' out}
      - run: posnet undelegate --from dev0 --validator dave 400
        effect: posnet history dev0 | grep 'undelegate.* 400'
      - run: posnet undelegate --from dev0 --validator dave all
        effect: posnet mine 250; test $(posnet balance dev0) -ge 999999
      - setup: posnet fault equivocate dave --yes; until posnet status | grep -i banned; do sleep 0.5; done
        run: posnet events --kind slash,jail,ban
        prints: slash.*dave

  - name: faults
    places: [laptop, cluster]
    rows:
      - {setup: test "$PROGRAM" != posnet || posnet up --detach, run: posnet mine, prints: 'mined block \d'}
      - setup: |
          if test "$PROGRAM" != posnet; then
            $PROGRAM fault wipe dave 2>&1 | grep 'to allow this, set spec.disruption.allowDestructiveTests'
            kubectl patch posnet quickstart --type=merge -p '{"spec":{"disruption":{"allowDestructiveTests":true}}}'
          fi
        run: posnet fault wipe dave
        prints: restored
      - run: posnet fault partition alice,bob --for 30s
        effect: $PROGRAM fault list | grep 'partition alice,bob'
      - {run: posnet fault delay 200ms dave, effect: $PROGRAM fault list | grep 'delay 200ms dave'}
      - {run: posnet fault equivocate dave, effect: $PROGRAM fault list | grep 'equivocate dave'}
      - {setup: $PROGRAM fault equivocate dave --for 1h, run: posnet fault list, prints: equivocate dave}
      - setup: $PROGRAM fault delay 200ms dave
        run: posnet fault clear delay
        effect: $PROGRAM fault list >list; grep equivocate list; ! grep delay list
      - {run: posnet fault clear, effect: $PROGRAM mine; $PROGRAM fault list | grep -i 'no fault'}
      - setup: $PROGRAM fault delay 200ms dave; $PROGRAM fault delay 10ms
        run: posnet fault clear delay 200ms dave
        effect: $PROGRAM fault list >list; grep 10ms list; ! grep 200ms list
      - {run: posnet fault censor dave, effect: $PROGRAM fault list | grep 'censor dave'; $PROGRAM fault clear}
      - {run: posnet fault withhold dave, effect: $PROGRAM fault list | grep 'withhold dave'}
      - {run: "posnet fault cut dave:", effect: "$PROGRAM fault list | grep 'cut dave:'"}
      - {run: posnet fault disconnect dave, effect: $PROGRAM fault list | grep 'disconnect dave'}
      - run: posnet fault partition alice,bob
        effect: while $PROGRAM status; do sleep 0.5; done; $PROGRAM fault clear
      - {run: posnet fault stop dave, effect: $PROGRAM fault list | grep 'stop dave'}

  - name: test
    places: [laptop]
    rows:
      - setup: ln -s users-program bin/pytest
        run: posnet test --report report.html -- pytest
        prints: &passedWithCommand (?s)has paid.*Passed
        effect: grep halt report.html
      - setup: posnet init quickstart
        run: posnet test --report report.html --junit report.xml
        prints: Passed
        effect: grep quickstart report.html; grep quickstart report.xml
      - run: 'posnet init staking --spec "staking: {epochBlocks: 5}" -f short-epochs.yaml'
        effect: posnet up -f short-epochs.yaml -- posnet call genesis | grep '"epochBlocks":5\b'
      - {run: posnet init application, effect: "grep 'kind: PosTest' application.yaml"}

  - name: no-quorum
    places: [laptop]
    rows:
      - {run: posnet init no-quorum, effect: "grep 'kind: PosTest' no-quorum.yaml"}
      # The fault is shorter than in the sample, and there are fewer seeds, to save time.
      - setup: "sed -i 's/for: 20s/for: 2s/' no-quorum.yaml"
        run: posnet test -f no-quorum.yaml
        prints: Passed
      - {run: posnet test -f no-quorum.yaml --simulate --seeds 100, with: {"100": "3"}, prints: Passed}
      - run: posnet test -f no-quorum.yaml --simulate --vary latency=0,50ms --vary load.rate=5,10 --csv results.csv
        effect: grep ,50ms,10, results.csv
      - {setup: cp no-quorum.yaml posnet.yaml, run: posnet test, prints: "(?s)no quorum.*Passed"}

  - name: commands
    places: [laptop]
    rows:
      - setup: "posnet init no-quorum; sed -i 's/for: 20s/for: 3s/' no-quorum.yaml; ln -s users-program bin/npm"
        run: posnet test -f no-quorum.yaml -- npm test
        prints: *passedWithCommand
      - setup: printf '#!/bin/sh\necho listening; users-program' >soak.sh; chmod +x soak.sh
        run: posnet test -f no-quorum.yaml --ready-line '^listening' --repeat -- ./soak.sh
        prints: *passedWithCommand
      - setup: printf '#!/bin/sh\nPOSNET_URL=127.0.0.1:9000 users-program' >app.sh; chmod +x app.sh
        run: posnet test -f no-quorum.yaml --api-port 9000 -- ./app.sh
        prints: *passedWithCommand

  - name: operations
    places: [cluster]
    rows:
      - {run: posnet init quickstart -f - | kubectl apply -f -, effect: kubectl get pod quickstart-dave-0}
      - {run: kubectl posnet status quickstart, prints: 4/4}
      - {run: kubectl posnet mine 200, with: {"200": "5"}, prints: mined 5 blocks} # more would starve the other tests
      - {run: kubectl posnet report quickstart, effect: grep objects.txt posnet-quickstart-*.zip}
      - setup: kubectl get pods --no-headers -o custom-columns=:.metadata.uid >old
        run: kubectl posnet restart quickstart
        effect: kubectl get pods -o yaml >new; ! grep -f old new
      - setup: kubectl get pvc data-quickstart-dave-0 -o jsonpath={.metadata.uid} >old
        run: kubectl posnet replace quickstart dave
        effect: &hasNewClaim kubectl get pvc data-quickstart-dave-0 -o yaml >new; ! grep -f old new
      - setup: kubectl cordon "$HOST_OF_DAVE"; kubectl get pvc data-quickstart-dave-0 -o jsonpath={.metadata.uid} >old
        run: kubectl posnet replace quickstart --host worker2 --accept-risk
        with: {worker2: $HOST_OF_DAVE}
        effect: *hasNewClaim

  - name: reset
    places: [cluster]
    rows:
      - setup: kubectl get pvc data-quickstart-dave-0 -o jsonpath={.metadata.uid} >old
        run: kubectl posnet reset quickstart
        with: {kubectl: echo y | kubectl}
        effect: *hasNewClaim
      - setup: >- # the kubelet forwards no port, so the accounts are those of a local network
          posnet up --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0 --
          sh -ec 'posnet mint dev50 87654; posnet snapshot save monday > monday.yaml'
        run: kubectl posnet reset quickstart --snapshot monday.yaml --yes
        effect: kubectl get configmap quickstart-genesis -o yaml | grep -w 87654

  - name: copies
    places: [cluster]
    rows:
      - run: kubectl posnet fork quickstart next --image registry.example/posnet:v2 --take-service # the kubelet pulls no image
        effect: |
          kubectl get pod next-alice-0 -o yaml | grep registry.example/posnet:v2
          until kubectl get service quickstart-api -o jsonpath={.spec.selector} | grep next; do sleep 0.5; done
      - setup: "kubectl delete posnet --all; posnet init no-quorum; sed -i 's/for: 20s/for: 2s/' no-quorum.yaml"
        run: kubectl posnet test -f no-quorum.yaml --report report.html
        prints: Passed
        effect: grep 'no quorum' report.html

  - name: page
    places: [forwarded]
    programs: [jq]
    rows:
      - setup: |
          start-network --sample quickstart; posnet mint label:shop 8
          printf '#!/bin/sh\necho "$1" >opened' >bin/xdg-open; chmod +x bin/xdg-open
        run: kubectl posnet open quickstart
        until: grep :9000 opened; posnet status --network quickstart --url $(cat opened)
      - run: kubectl posnet fork quickstart --here
        until: test "$(posnet balance label:shop --network quickstart-fork)" = 8

notRun:
  posnet node --genesis genesis.json --config config.json --keys keys.json: It needs several hosts. TestNodesByHand in test/manual runs it.
  posnet test --node dave=bin/node --conformance: It takes minutes. TestStockNodes in test/brokennode runs it with another path.
  kubectl posnet logs quickstart --follow --since 5m: Only a real kubelet has logs. testKubectl in test/e2e runs it with other flags.
  kubectl posnet test -f application.yaml --repeat -- pytest: >-
    It needs both an operator and forwarded ports. test/e2e/nettest_test.go runs it with another test and command.

  kubectl posnet test -f study.yaml --vary image=node:old,node:new --runs 6 --baseline: >-
    It starts twelve networks. controllers/test/apiserver/experiment_test.go and test/e2e/experiment_test.go run fewer.

  posnet fault: &name The text only names the command. Its own examples run.
  posnet init --spec: *name
  posnet key export: *name
  posnet start: *name
  posnet stop: *name
