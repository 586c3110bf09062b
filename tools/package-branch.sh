#!/usr/bin/env bash
# Adds a commit to a branch that contains only one built package from `make pack`. npm installs such a branch without
# a build. It is also the only way to install the checker from git, because npm cannot install a subfolder.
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
# Users' lock files name the earlier commits, so they all stay ancestors: those of this clone, and those that were
# fetched. A fresh clone has only the latter.
tips="$(git for-each-ref --format='%(objectname)' "refs/heads/$branch" "refs/remotes/*/$branch")"
parents=()
# shellcheck disable=SC2086 # One argument for each commit.
for parent in ${tips:+$(git merge-base --independent $tips)}; do parents+=(-p "$parent"); done
if [[ ${#parents[@]} == 2 && $(git rev-parse "${parents[1]}^{tree}") == "$tree" ]]; then
  commit=${parents[1]}
else
  version="$(cd "$folder" && node --print 'require("./package.json").version')"
  commit="$(git commit-tree "$tree" ${parents[@]+"${parents[@]}"} -m "$package $version, built from $(git rev-parse --short HEAD)")"
fi
git branch --force "$branch" "$commit"
