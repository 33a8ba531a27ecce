#!/usr/bin/env bash
# Benchmarks several node programs in turn, and prints medians and differences.
#
#   bench/compare.sh old=/tmp/old/node new=bin/node
#   BENCH=Latency ROUNDS=3 bench/compare.sh posnet=bin/node cometbft=bin/cometbft
#
# On a machine that also runs other programs, absolute figures say little. Programs that
# take turns see the same disturbances. The results are kept in dist/bench.
# Discard a run whose metric other-cores is 0.15 or more. A shared host drifts by more than most
# optimizations gain, so tune by the counts that main_test.go lists, and then confirm by time.
# Benchmarks of posnet up use the program posnet in the directory of each node program.
set -euo pipefail

if [ $# = 0 ]; then
  echo "usage: $0 NAME=PROGRAM..." >&2
  exit 2
fi
root=$(cd "$(dirname "$0")/.." && pwd)
results=$root/dist/bench
names=() programs=() files=()
for argument in "$@"; do
  names+=("${argument%%=*}")
  programs+=("$(realpath "${argument#*=}")")
  files+=("${argument%%=*}=$results/${argument%%=*}.txt")
done
mkdir -p "$results"
rm -f "$results"/*.txt
cd "$root/bench"
go test -c -o "$results/bench.test" .
status=0
for round in $(seq "${ROUNDS:-5}"); do
  for i in "${!names[@]}"; do
    echo "== round $round: ${names[i]}"
    "$results/bench.test" -test.run '^$' -test.bench "${BENCH:-Latency|Throughput|ManySenders|Overload|Restart|CatchUp}" -test.timeout 0 \
      -node "${programs[i]}" -duration "${DURATION:-10s}" | tee -a "$results/${names[i]}.txt" || status=1
  done
done
go tool benchstat "${files[@]}"
exit $status
