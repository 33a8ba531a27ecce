# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: a network that was killed during two faults. A clean stop would delete the fault files.

validators=(alice bob carol)

cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: 49}
    - {name: bob, stake: 49}
    - {name: carol, stake: 2}
  builder: {when: "pool.size >= 1", interval: 50ms}
  consensus: {minBlockInterval: 50ms}
  ledger:
    devAccounts: {count: 2, balance: 1000}
EOF

up -f network.yaml
await holds status '.voting and .peers == 2'
run send --from dev0 --to dev1 50
await at 2 holds status '.height == 1 and .voting'

"$posnet" fault partition carol --for 24h
"$posnet" fault delay 5ms bob --for 24h
run send --from dev0 --to dev1 7
await at 1 holds status '.height == 2'
at 2 holds status '.height == 1'

call status >reported/status.json
for i in "${!validators[@]}"; do
  at "$i" call status >"reported/status-${validators[i]}.json"
done
report node/history-dev1 history dev1 -o json

# The nodes exit with their parent. Their data can be verified as soon as they have released their locks.
kill -KILL "$pid"
wait "$pid" || true
pid=
await "$posnet" verify .posnet/stored

# A copy shows what the release itself does with this directory: it ends the faults.
cp -a .posnet "$work/restarted"
up -f network.yaml --dir "$work/restarted"
await at 2 holds status '.height == 2 and .faults == null'
POSNET_DIR=$work/restarted report restarted/faults fault list -o json
stop
