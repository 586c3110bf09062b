#!/bin/sh
# Compiles the Toxiproxy server, for building its image without a registry and for the proxy conformance tests.
#
#   docker/offline/build-toxiproxy.sh .cache/bin        creates .cache/bin/toxiproxy-server
set -eu
directory=${1:?usage: build-toxiproxy.sh DIRECTORY}
version=2.13.0
if ! command -v go >/dev/null; then
  echo "build-toxiproxy.sh: Go is not installed; Go 1.27 or newer is needed" >&2
  exit 69
fi
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
CGO_ENABLED=0 GOBIN="$build" go install -trimpath -ldflags "-s -w -X github.com/Shopify/toxiproxy/v2.Version=$version" \
  "github.com/Shopify/toxiproxy/v2/cmd/server@v$version"
# The rename is atomic, so a concurrent run never copies a partial binary into an image.
install -D -m 0755 "$build/server" "$directory/toxiproxy-server.$$"
mv -f "$directory/toxiproxy-server.$$" "$directory/toxiproxy-server"
echo "built $directory/toxiproxy-server"
