#!/usr/bin/env bash
# Finds tests that depend on an idle host, on their order, or on an API server that other tests have used:
#
#   busy.sh                     runs the first tier next to $BUSY busy processes, in $ORDERS random orders
#   busy.sh BINARY [ARGUMENT…]  is what "go test" runs for each package, so that it links each binary only once
set -euo pipefail

if [ $# -eq 0 ]; then
  trap 'kill $(jobs -p)' EXIT
  for _ in $(seq "${BUSY:-8}"); do
    while kill -0 $$; do :; done 2>/dev/null &
  done

  make unit TEST_FLAGS="-run=. -timeout=3h -exec=\"bash '$PWD/hack/busy.sh'\""
  exit
fi

# Each run prints its order as -test.shuffle SEED.
status=0
for _ in $(seq "${ORDERS:-5}"); do
  "$@" -test.shuffle=on || status=$?
done

if grep -qF posnet/internal/testkits/kubetest "$1"; then
  names=$("$1" -test.list '^Test')
  for name in $names; do
    "$@" -test.run "^$name\$" || status=$?
  done
fi
exit $status
