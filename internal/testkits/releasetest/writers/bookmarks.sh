# shellcheck shell=bash disable=SC2154
# A part of write-fixture.sh: bookmarks of the release's clients for Go, JavaScript and Python, before and after a revert.
# The release's own table of clients runs them. Needs Python, and "npm ci --prefix hack/page".

cat >network.yaml <<EOF
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: stored}
spec:
  validators: [{name: alice, stake: 4000000}]
  staking: {}
  builder: {when: manual}
  ledger:
    devAccounts: {count: 3, balance: 1000000}
EOF

# mine_deposits makes a block with three records, each of which causes an event.
mine_deposits() {
  local account senders=()
  for account in dev0 dev1 dev2; do
    run delegate --from "$account" --to alice 10 &
    senders+=($!)
  done

  await holds status '.poolSize == 3'
  "$posnet" mine 1
  wait "${senders[@]}"
}

# write_bookmarks FILE makes two blocks, and lets each client read them.
write_bookmarks() {
  mine_deposits
  mine_deposits
  POSNET_TEST_FULL=1 CI=true go test -C "$work/source" -trimpath -vet=off -count=1 ./test/clients -run '^TestWriteBookmarks$' \
    -url "$url" -bookmarks "$PWD/$1"
}

ln -s "$package/../../../hack/page/node_modules" "$work/source/hack/page/node_modules"
cp "$testdata/bookmarks_test.go" "$work/source/test/clients/write_bookmarks_test.go"

up -f network.yaml
await holds status .voting
"$posnet" checkpoint save empty
write_bookmarks reverted-bookmarks.json

"$posnet" revert empty
write_bookmarks bookmarks.json

holds status '.reverts == 1'
call status >reported/status.json
stop
