#!/bin/sh
# usage: build.sh REPOSITORY SOURCE
#
# Builds the clients and examples of a release in the directory of its source.
set -eu

testdata=$1/test/releases/testdata
tools=$1/hack/page/node_modules

cd "$2"

# With -trimpath, the build cache does not depend on the directory. Unlike go build, go run also caches the linked program.
mkdir bin
cp -R "$testdata/reader" examples/reader
for package in cmd/posnet examples/notary examples/reader; do
  go run -trimpath -exec cp "./$package" "bin/${package#*/}"
done

ln -s "$tools" hack/page/node_modules
node hack/page/pack.mjs 0.0.0 dist

cd examples/shop
mkdir -p node_modules/posnet-client
tar -xzf ../../dist/posnet-client-0.0.0.tgz --strip-components 1 -C node_modules/posnet-client
cp "$testdata"/*.js .
