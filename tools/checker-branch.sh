#!/usr/bin/env bash
# Creates the branch porcupine-ts, which contains only the checker's npm package. The branch is needed because
# npm can install a branch of a repository, but not a subfolder. Set GIT_DIR to create it in another
# repository.
set -euo pipefail
cd "$(dirname "$0")/.."
folder="$(mktemp -d)"
trap 'rm -rf "$folder" "$folder.index"' EXIT
tar -xzf .cache/packs/porcupine-ts-*.tgz -C "$folder" --strip-components=1
# The package is already built, so installing it needs no scripts or development dependencies.
(cd "$folder" && npm pkg delete scripts devDependencies)
export GIT_INDEX_FILE="$folder.index"
git --work-tree="$folder" add --all --force
tree="$(git write-tree)"
commit="$(git commit-tree "$tree" -m "porcupine-ts of $(git rev-parse --short HEAD)")"
git branch --force porcupine-ts "$commit"
