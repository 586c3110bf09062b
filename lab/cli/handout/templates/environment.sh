# shellcheck shell=bash
# Where setup.sh installs the toolchains.
jdk="/usr/lib/jvm/java-__java__-openjdk-$(dpkg --print-architecture)"
export PATH="/opt/node/node_modules/.bin:/opt/python/bin:/opt/go/bin:/usr/local/go/bin:/opt/cargo/bin:$jdk/bin:$PATH"
export GOMODCACHE=/opt/go-modules
export RUSTUP_HOME=/opt/rustup
