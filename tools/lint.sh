#!/usr/bin/env bash
# Lints the Python, Go, shell and C sources (`make check`), or formats them (`make fmt`).
# Usage: tools/lint.sh [--fix] [python] [go] [shell] [c]; without a language, all four.
set -euo pipefail
cd "$(dirname "$0")/.."

linters=.cache/linters
failed=0

fail() {
  echo "tools/lint.sh: $1" >&2
  exit 1
}

need() {
  command -v "$1" >/dev/null || fail "$1 is not on the PATH. $2"
}

# Runs one linter. If it finds problems, the script continues and fails at the end, so that all problems are shown.
run() {
  "$@" || failed=1
}

# The regular files, tracked or new, that match the git pathspecs: one per line.
sources() {
  local file
  git -c core.quotePath=false ls-files --cached --others --exclude-standard -- "$@" | while IFS= read -r file; do
    if [[ -f $file && ! -L $file ]]; then echo "$file"; fi
  done
}

# Sets the array `files` to the lines of its argument. An empty list means that the search is broken.
select_files() {
  [[ -n $1 ]] || fail 'found no files to check. Run this in a git checkout that you own.'
  local file
  files=()
  while IFS= read -r file; do files+=("$file"); done <<<"$1"
}

install_linters() {
  # A copy of linters.txt marks a complete installation. It is written last, so an interrupted installation is redone.
  if cmp -s tools/linters.txt "$linters/linters.txt" && "$linters/bin/mypy" --version &>/dev/null; then return; fi
  local remedy='Install Python 3.15 or newer with its venv module (Debian, Ubuntu: apt install python3-venv).'
  need python3 "$remedy"
  echo "Installing ruff, mypy, shellcheck and clang-format into $linters"
  python3 -m venv --clear "$linters" || fail "cannot create a virtual environment in $linters. $remedy"
  "$linters/bin/python" -m pip install --quiet --disable-pip-version-check --requirement tools/linters.txt ||
    fail 'cannot install tools/linters.txt. It needs Python 3.15 or newer, and pip must reach PyPI or your mirror.'
  cp tools/linters.txt "$linters/linters.txt"
}

lint_python() {
  install_linters
  select_files "$(sources '*.py')"
  if $fix; then
    run "$linters/bin/ruff" check --quiet --fix "${files[@]}"
    run "$linters/bin/ruff" format --quiet "${files[@]}"
    return
  fi
  run "$linters/bin/ruff" check --quiet "${files[@]}"
  run "$linters/bin/ruff" format --quiet --diff "${files[@]}"
  # Run mypy on one folder at a time, because each is a separate program and several have a node.py.
  # Tests are left out, because they need no type annotations.
  local folder
  select_files "$(sources '*.py' ':!*/tests/*' ':!*/testdata/*' ':!examples/class/does-not-build' | sed 's|/[^/]*$||' | sort -u)"
  for folder in "${files[@]}"; do
    # Skip packages: mypy checks them as part of the program that imports them.
    # MYPYPATH is set because the PySyncObj node imports modules from examples/python.
    [[ -f $folder/__init__.py ]] || MYPYPATH=examples/python run "$linters/bin/mypy" --no-error-summary "$folder"/*.py
  done
}

lint_go() {
  local remedy='Install Go 1.27 or newer (https://go.dev/dl/).'
  need gofmt "$remedy"
  select_files "$(sources '*.go')"
  if $fix; then
    run gofmt -w "${files[@]}"
    return
  fi
  local differences module
  differences="$(gofmt -d "${files[@]}")" || failed=1
  if [[ -n $differences ]]; then
    echo "$differences"
    failed=1
  fi
  need go "$remedy"
  select_files "$(sources '*/go.mod')"
  # Go compiles its standard library once for each combination of settings. These are the ones of the lab's own builds.
  export CGO_ENABLED=0
  for module in "${files[@]}"; do
    # This benchmark driver needs much of etcd, which takes minutes to compile. `make bench NAME=checker` builds it.
    [[ $module != bench/peers/etcd/go.mod ]] || continue
    run go vet -C "$(dirname "$module")" -trimpath ./...
  done
  run node --conditions=raft-lab:source tools/vet-overlays.mjs
}

shell_scripts() {
  local file first
  sources | while IFS= read -r file; do
    IFS= read -r -n 80 first <"$file" || true
    if [[ $file == *.sh || $first =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]]; then echo "$file"; fi
  done
}

lint_shell() {
  # There is no formatter: shellcheck only reports.
  if $fix; then return; fi
  install_linters
  select_files "$(shell_scripts)"
  run "$linters/bin/shellcheck" "${files[@]}"
}

lint_c() {
  install_linters
  select_files "$(sources 'lab/*.c' 'lab/*.h')"
  local format=("$linters/bin/clang-format" '--style={ColumnLimit: 110, AllowShortIfStatementsOnASingleLine: AllIfsAndElse, AllowShortLoopsOnASingleLine: true, AllowShortCaseLabelsOnASingleLine: true}')
  if $fix; then
    run "${format[@]}" -i "${files[@]}"
    return
  fi
  run "${format[@]}" --dry-run -Werror "${files[@]}"
  need cc 'Install a C compiler (Debian, Ubuntu: apt install gcc).'
  select_files "$(sources 'lab/*.c')"
  local file
  # Compile instead of only parsing, because several warnings need the optimizer.
  for file in "${files[@]}"; do
    run cc -std=gnu23 -O2 -Wall -Wextra -Wno-missing-field-initializers -Werror -c -o /dev/null "$file"
  done
}

# Lints a language, unless it has passed before with the same files, settings and compilers.
# The further arguments are the git pathspecs of the files that decide the result.
lint_if_changed() {
  local language=$1 stamp=.cache/check/$1 failed_before=$failed inputs digest
  inputs=$(sources "${@:2}" 'tools/lint*')
  digest=$({
    echo "$inputs"
    git hash-object --stdin-paths <<<"$inputs"
    go version || true
    cc --version || true
  } 2>&1 | git hash-object --stdin)
  if [[ -f $stamp && $(<"$stamp") == "$digest" ]]; then return; fi
  failed=0
  "lint_$language"
  if [[ $failed == 0 ]] && ! $fix; then mkdir -p .cache/check && echo "$digest" >"$stamp"; fi
  failed=$((failed | failed_before))
}

fix=false
if [[ ${1:-} == --fix ]]; then
  fix=true
  shift
fi
[[ $# -gt 0 ]] || set -- python go shell c
need git 'Install git.'
for language in "$@"; do
  case $language in
    python) lint_if_changed python '*.py' '*ruff.toml' mypy.ini ;;
    go) lint_if_changed go '*.go' '*/go.mod' '*/go.sum' lab/teach/raftgo examples/mit examples/tinykv tools/vet-overlays.mjs ;;
    shell) lint_shell ;;
    c) lint_if_changed c '*.c' '*.h' ;;
    *) fail "expected python, go, shell or c, saw $language" ;;
  esac
done
[[ $failed == 0 ]] || fail 'see the findings above; "make fmt" fixes those of formatting.'
