# shellcheck shell=bash
# Where setup.sh installs the toolchains.
export PATH="/opt/node/node_modules/.bin:/opt/python/bin:/usr/local/go/bin:/opt/cargo/bin:$PATH"
export GOMODCACHE=/opt/go-modules
export RUSTUP_HOME=/opt/rustup
