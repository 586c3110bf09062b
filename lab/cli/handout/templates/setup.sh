#!/usr/bin/env bash
# Gradescope runs this script once, as root, to build the autograder's image from Ubuntu or Debian.
# Submissions run as other users, so toolchains go outside /root.
set -euo pipefail
umask 022
cd "${1:-/autograder/source}"

languages=(__languages__)
go_release=go1.27.5
python_release=__python__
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
  [[ -x /usr/local/go/bin/go ]] ||
    curl --fail --location --silent --show-error "https://go.dev/dl/$go_release.linux-$architecture.tar.gz" |
    tar -xz -C /usr/local
  # Course code is built without a network.
  if [[ -f skeleton/src/go.mod ]]; then (cd skeleton/src && go mod download); fi
}

# Installs the Python of the tutorial's page beside the system's, which Gradescope's own scripts need.
install_python() {
  install_packages python3 python3-pip
  if ! { /usr/bin/python3 -m pip install --quiet --target /opt/uv "$uv_release" &&
    UV_PYTHON_INSTALL_DIR=/opt/uv/python /opt/uv/bin/uv venv --allow-existing --python "$python_release" /opt/python; }; then
    echo "setup.sh: WARNING: cannot install Python $python_release. Code that needs it will be marked for review." >&2
  fi
}

install_java() {
  install_packages openjdk-25-jdk-headless && return
  echo "setup.sh: WARNING: this system has no JDK 25, so submissions are built with JDK 17." >&2
  install_packages openjdk-17-jdk-headless
}

install_rust() {
  curl --fail --location --silent --show-error https://sh.rustup.rs |
    CARGO_HOME=/opt/cargo sh -s -- -y --profile minimal --no-modify-path
}

apt-get update --quiet
# The tests that cut a node's power need the C compiler.
install_packages ca-certificates curl gcc libc6-dev make unzip
for language in "${languages[@]}"; do
  case $language in
    go) install_go ;;
    java) install_java ;;
    python) install_python ;;
    rust) install_rust ;;
    typescript) ;; # TypeScript runs on the lab's Node.
  esac
done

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
