#!/usr/bin/env bash
# Runs the tests of all modules for "make unit", in an order that keeps the processors busy and starves no test.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

go=${GO:-go}
module=$($go list -m)

# These are subject to the product's timeouts: a network test ends with an error if the operator needs 25 seconds to restart.
real_time=("$module/controllers" "$module/test/page")

# These only compute, and have a virtual clock or none.
virtual_time=(
  "$module/controllers/testrun"
  "$module/devnet/simulation"
  "$module/internal/scenarios"
  "$module/node/ledger"
  "$module/node/lottery/audit"
  "$module/node/sim"
)

others=$($go list ./... | grep -vxF "$(printf '%s\n' "${real_time[@]}" "${virtual_time[@]}")")
status=0

# The real-time packages run one at a time. While they wait, the virtual-time ones use the processors, at the lowest priority.
nice -n 19 $go test -vet=off -timeout 30m -p 2 "${virtual_time[@]}" &
background=($!)
$go test -vet=off -timeout 20m -p 1 "${real_time[@]}" || status=1

# The others wait more than they compute, so twice as many run as there are processors.
{ $go test -C hack/artifacts ./... && $go test -C test/prometheus ./...; } &
background+=($!)
$go test -vet=off -timeout 20m -p $((2 * $(getconf _NPROCESSORS_ONLN))) $others || status=1
$go test -vet=off -tags failpoints ./node/failpoint || status=1

for job in "${background[@]}"; do
  wait "$job" || status=1
done
exit $status
