#!/usr/bin/env bash
# Runs the two commands of the README as on a host that differs from a developer's in many ways at once:
#
#   - a fresh clone of HEAD with the settings of Git for Windows, in a path with a space
#   - no network, and an npm, a Node and a Python that fail
#   - another language, time zone and umask, and all variables that the manual names
#   - stored keys with names that the tests also use
#   - the network of the first command still runs on its default ports during the second
#
# Run "make test" first, which downloads what the tests need. The user and the version of Go are those of the caller.
# It needs Linux with user namespaces, ip, curl and the locale tr_TR.UTF-8.
set -euo pipefail

# Only the first step keeps the capability to configure the network. With it, a user could also write to any own file.
case ${1:-} in
'') exec unshare --map-current-user --keep-caps --net bash "$0" loopback ;;
loopback)
  ip link set lo up
  exec setpriv --inh-caps=-all --ambient-caps=-all bash "$0" offline
  ;;
esac

fail() {
  echo "elsewhere: $*" >&2
  exit 1
}

work=$(mktemp -d -t 'posnet 测试.XXXXXX')
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

umask 077
git clone --quiet --config core.autocrlf=true "$(dirname "$0")/.." "$work/my clone"
cd "$work/my clone"

mkdir "$work"/{broken,tmp,untouched}
for program in npm node python3; do
  printf '#!/bin/sh\necho "%s is broken" >&2\nexit 1\n' $program >"$work/broken/$program"
  chmod +x "$work/broken/$program"
done

# Turkish has a decimal comma and a dotless i. The Chatham Islands are more than twelve hours ahead, and not by whole hours.
locale -a | grep -qx tr_TR.utf8 || fail 'the locale tr_TR.UTF-8 is missing: run "localedef -i tr_TR -f UTF-8 tr_TR.UTF-8" as root'
export LC_ALL=tr_TR.UTF-8 TZ=Pacific/Chatham
export PATH="$work/broken:$PATH" TMPDIR="$work/tmp" CDPATH=. NO_COLOR=1 TERM=dumb USE_EXISTING_CLUSTER=true

GOENV=$(go env GOENV) # otherwise it would move with the key store
export GOENV XDG_CONFIG_HOME="$work/config"

make posnet
for name in alice bob mine zoe; do
  bin/posnet key new $name >/dev/null
done

bin/posnet up >"$work/up.log" 2>&1 &
for _ in $(seq 120); do
  grep -q '^web page' "$work/up.log" && break
  sleep 1
done

curl --silent --show-error --fail --noproxy '*' --output /dev/null http://localhost:9000/ ||
  fail "the page does not load: $(cat "$work/up.log")"
bin/posnet send --from dev0 --to dev1 50

newest_blocks() { bin/posnet call '{"op":"blocks"}'; }
before=$(newest_blocks)

variables=()
for name in $(LC_ALL=C git grep -ohE 'POSNET_[A-Z_]+' -- '*.md' | sort -u); do
  case $name in
  *_URL | *_URLS) variables+=("$name=ws://127.0.0.1:9000/ws") ;;
  *) variables+=("$name=$work/untouched") ;;
  esac
done
env "${variables[@]}" make test

[ "$(newest_blocks)" = "$before" ] || fail "the tests have changed or stopped the user's network"
[ -z "$(ls -A "$work/untouched")" ] || fail "the tests have written to the user's directory: $(ls -A "$work/untouched")"
[ -z "$(git status --porcelain)" ] || fail "the tests have changed the clone: $(git status --porcelain)"
echo "elsewhere: passed"
