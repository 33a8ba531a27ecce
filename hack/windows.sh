#!/usr/bin/env bash
# Installs the wheel for Windows under Wine 10, and types the commands of the first guides into PowerShell.
# That is the build for Linux, because the one for Windows does not start under Wine. It passes arguments as
# version 5.1 does. The script needs micromamba, and the ports of the default network.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD
source hack/conda.sh

fail() {
  echo "windows: $*" >&2
  exit 1
}

work=$(mktemp -d)
export WINEPREFIX=$work/wine WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml= LANG=C.UTF-8
trap 'wineserver -k || true; rm -rf "$work"' EXIT
unset POSNET_URL POSNET_DIR TMPDIR # Debian's Wine crashes with the last one

make platform-wheels PLATFORMS=windows/amd64
micromamba create --yes --quiet --prefix "$work/env" --platform win-64 --no-pyc --override-channels --channel conda-forge \
  python=3.14 cryptography
websockets=$(bash hack/python.sh python3 -c 'import websockets; print(websockets.__path__[0])') # it runs on any system
cp -R "$websockets" "$websockets"-*.dist-info "$work/env/Lib/site-packages"
export WINEPATH="$work/venv/Scripts;$work/env;$work/env/Library/bin"

conda_fetch powershell=7.6
printf '#!/bin/sh\nexec wine posnet "$@"\n' >"$work/posnet"
chmod +x "$work/posnet"
PATH=$work:$(conda_bin powershell=7.6):$PATH

mkdir "$work/张 伟"
cd "$work/张 伟"
cp "$root"/dist/extra/posnet_client-*-win_amd64.whl "$root/examples/lab/solution.py" .
wine wineboot --init

# expect TEXT PROGRAM... runs a program, which must succeed and print the text. A pipe would stay open after --detach.
expect() {
  "${@:2}" >out 2>&1 </dev/null || fail "exit code $?: $(cat out)"
  grep -qF -- "$1" out || fail "the output lacks \"$1\": $(cat out)"
}

powershell() {
  echo "PS> $2"
  expect "$1" pwsh -NoProfile -Command "\$PSNativeCommandArgumentPassing = 'Legacy'; $2; exit \$LASTEXITCODE"
}

# play PAGE TEXT... runs the posnet commands of a page. Each prints the next text.
play() {
  local command commands
  mapfile -t commands < <(sed -nE 's/^(\$ )?(posnet .*)/\2/p' "$root/docs/$1" | sed 's/^posnet up.*/posnet up --detach/' | head -n $(($# - 1)))
  for command in "${commands[@]}"; do
    shift
    powershell "$1" "$command"
  done
}

wine python -m venv --system-site-packages "$work/venv" >out 2>&1 </dev/null || fail "$(cat out)"
expect 'Successfully installed' wine pip install --no-index posnet_client-*.whl
expect windows/amd64 wine python -m posnet --version

play getting-started.md wrote 'is ready' 'sent 50 tokens' 1000050 100/100 'mined 100 blocks' 'new chain' 'is stopped'

rm posnet.yaml
play teach.md wrote 'is ready' 'new settings' 'new settings' 'new settings' 'new settings' 'bob is stopped'
powershell "idle >= duration('20s')" 'posnet call status'
powershell 'is stopped' 'posnet down'

# A printed command can be pasted into both shells.
powershell 'is ready' "posnet up --detach --dir '.\\my nets\\'"
sed -n 's/.*stop it with //p' out >hint.cmd
expect 'is stopped' wine cmd /c hint.cmd
powershell 'is stopped' "$(tr -d '\r' <hint.cmd)"

sed -n '/^```json/,/^```$/{/^```/!p}' "$root/docs/lab.md" >mint.json
wine python solution.py >server.log 2>&1 </dev/null &
timeout 120 bash -c 'until (: </dev/tcp/127.0.0.1/9000) 2>/dev/null; do sleep 1; done' || fail "$(cat server.log)"
play lab.md Accepted '"amount": 10000' '20 of 20'

echo "windows: passed"
