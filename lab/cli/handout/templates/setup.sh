#!/usr/bin/env bash
# Gradescope runs this script once, as root, to build the autograder's image from Ubuntu or Debian.
# Submissions run as other users, so toolchains go outside /root.
set -euo pipefail
umask 022
cd "${1:-/autograder/source}"

languages=(__languages__)
go_release=go__go__.5
uv_release=uv==0.14.1
npm_release=npm@11.21.3
architecture="$(dpkg --print-architecture)"
case $architecture in
  amd64) node_release=__nodeX64__ ;;
  arm64) node_release=__nodeArm64__ ;;
  *) echo "setup.sh: expected amd64 or arm64, but this is $architecture." >&2 && exit 1 ;;
esac

# shellcheck source=/dev/null
source ./environment.sh

install_packages() {
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet --no-install-recommends "$@"
}

install_go() {
  curl --fail --location --silent --show-error "https://go.dev/dl/$go_release.linux-$architecture.tar.gz" |
    tar -xz -C /opt
}

# The system's own Python stays, because Gradescope's scripts need it.
install_python() {
  install_packages python3 python3-pip &&
    /usr/bin/python3 -m pip install --quiet --target /opt/uv "$uv_release" &&
    UV_PYTHON_INSTALL_DIR=/opt/uv/python /opt/uv/bin/uv venv --clear --python __python__ /opt/python
}

install_java() {
  install_packages openjdk-__java__-jdk-headless
}

install_rust() {
  curl --fail --location --silent --show-error https://sh.rustup.rs |
    CARGO_HOME=/opt/cargo sh -s -- -y --profile minimal --no-modify-path --default-toolchain __rust__
}

# Usage: has_version VERSION COMMAND... Succeeds if the command prints that version, or a later one.
has_version() {
  local installed
  hash -r
  installed="$("${@:2}" 2>/dev/null | grep --only-matching --extended-regexp '[0-9]+(\.[0-9]+)*')" &&
    printf '%s\n' "$1" "${installed%%$'\n'*}" | sort --version-sort --check=quiet
}

# Usage: require NAME INSTALLER VERSION COMMAND... Correct submissions could fail on an older version.
require() {
  if has_version "${@:3}" || { "$2" && has_version "${@:3}"; }; then return; fi
  echo "setup.sh: cannot install $1 $3, which the starter requires. Choose a base image that has it, or leave its language out of --languages." >&2
  exit 1
}

apt-get update --quiet
# The tests that cut a node's power need the C compiler.
install_packages ca-certificates curl gcc libc6-dev make unzip
for language in "${languages[@]}"; do
  case $language in
    go) require Go install_go __go__ go version ;;
    java) require JDK install_java __java__ javac -version ;;
    python) require Python install_python __python__ python3 --version ;;
    rust) require Rust install_rust __rust__ rustc --version ;;
    typescript) ;; # TypeScript runs on the lab's Node.
  esac
done
# Course code is built without a network.
if [[ -f skeleton/src/go.mod ]]; then (cd skeleton/src && go mod download); fi

# The distribution's Node is too old for the lab, but its npm can fetch a newer one.
command -v npm >/dev/null || install_packages npm
npm install --prefix /opt/node --ignore-scripts --no-audit --no-fund --loglevel=error "$node_release" "$npm_release"
hash -r

cd raft-lab
if [[ -f package-lock.json ]]; then
  npm ci --workspaces --include-workspace-root --workspace tools/runtime --omit=dev --ignore-scripts --no-audit --no-fund
else
  # The compiled package needs only its libraries.
  npm pkg delete devDependencies overrides workspaces
  npm install --ignore-scripts --no-audit --no-fund
fi
