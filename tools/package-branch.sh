#!/usr/bin/env bash
# Creates a branch that contains only one built package from `make pack`. npm installs such a branch without a
# build. It is also the only way to install the checker from git, because npm cannot install a subfolder.
# Usage: tools/package-branch.sh PACKAGE BRANCH. Set GIT_DIR to create the branch in another repository.
set -euo pipefail
package=$1 branch=$2
cd "$(dirname "$0")/.."
folder="$(mktemp -d)"
trap 'rm -rf "$folder" "$folder.index"' EXIT
tar -xzf ".cache/packs/$package"-[0-9]*.tgz -C "$folder" --strip-components=1
# With any of these fields, npm would install the development dependencies and try to build the package.
(cd "$folder" && npm pkg delete scripts devDependencies workspaces)
export GIT_INDEX_FILE="$folder.index"
git --work-tree="$folder" add --all --force
tree="$(git write-tree)"
commit="$(git commit-tree "$tree" -m "$package of $(git rev-parse --short HEAD)")"
git branch --force "$branch" "$commit"
