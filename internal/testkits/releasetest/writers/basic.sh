# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: transfers, readings, a guest and a change of stake, which every release has.

secret=$(printf '07%.0s' {1..32}) # public, like all keys of a fixture
mine=ea4a6c63e29c520abef5507b132ec5f9954776aebebe7b92421eea691446d22c
faucet=00000000-0000-0000-0000-000000000000
open=11111111-1111-4111-8111-111111111111
not_a_key=02$(printf '0%.0s' {1..62})

commit() {
  local height
  height=$(call status | jq .height)
  "$posnet" call --url "$url" "{\"op\":\"merge\",\"args\":{\"pool\":[$1]}}"
  await holds status ".height > $height"
}

# start STAKE runs the network until alice has this stake.
start() {
  cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators:
    - {name: alice, stake: $1}
    - {name: bob, stake: 20}
  builder: {when: "pool.size >= 1", interval: 50ms}
  consensus: {minBlockInterval: 50ms}
  ledger:
    openAccounts: true
    accounts: [{account: "$open", balance: 500}]
  faucet: {enabled: true}
  console: {enabled: true, guests: true}
EOF
  up -f network.yaml
  await holds validators "any(.validators[]; .stake == $1)"
  await holds status .voting
}

# send NONCE AMOUNT commits a signed transfer.
send() {
  commit "$(go run -C "$testdata" transfer.go -secret "$secret" -network "$(call status | jq -r .networkId)" \
    -to "$open" -nonce "$1" -amount "$2")"
}

start 30
"$posnet" mint --url "$url" "$mine" 1000
send 0 10
commit "{\"sender\":\"$open\",\"receiver\":\"$mine\",\"amount\":3}"
commit "{\"type\":\"reading\",\"author\":\"$open\",\"bpm\":72}"
if [ "$release" = 8bc7d42 ]; then # records that later rules reject
  commit "{\"sender\":\"$faucet\",\"receiver\":\"$not_a_key\",\"amount\":7}"
  commit "{\"sender\":\"$faucet\",\"receiver\":\"$open\",\"amount\":9,\"t\":1500000000}"
fi

# A guest enters the draw and leaves it.
exec 3<>"/dev/tcp/127.0.0.1/$((port + 4))"
printf '50\n70\n' >&3
await holds blocks 'any(.blocks[]; .guest)'
exec 3>&-
await holds blocks 'any(.blocks[].items[]; .type == "leave")'
stop

start 80
send 1 20
send 2 30
send 3 40

call status >reported/status.json
call blocks '{"ids":true,"certified":true}' >reported/blocks.json
for account in "$mine" "$open" "$not_a_key" $(jq -r '.authority, .validators[].key' .posnet/stored/genesis.json); do
  call balance "{\"account\":\"$account\"}"
done | jq -s . >reported/balances.json

"$posnet" proof --url "$url" "$(jq -r '.blocks[-1].items[0].id' reported/blocks.json)" --write proof.json
if [ "$release" != 8bc7d42 ]; then
  XDG_CONFIG_HOME=$PWD/config "$posnet" key import mine <<<"$secret"
  "$posnet" snapshot save saved --url "$url" >snapshot.yaml
fi
stop
