#!/usr/bin/env bash
# The steps of the GitHub Action in action.yml. Usage: tools/action.sh locate | install | run
# macOS has bash 3.2, in which `set -u` rejects an empty array, and may have no sha256sum.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"

# Ubuntu 24.04 sets this to 1, which denies ordinary users the namespaces that adapters need.
userns_setting=kernel.apparmor_restrict_unprivileged_userns
# GitHub drops a step's summary if it exceeds 1 MiB.
summary_bytes_max=1000000
output_lines_max=60

usage_error() {
  echo "::error title=Raft Lab::$1"
  exit 64
}

set_output() {
  echo "$1=$2" >>"$GITHUB_OUTPUT"
}

# The action is unpacked outside the workspace, where the hashFiles expression cannot read it.
locate() {
  local hash hasher=(sha256sum)
  command -v sha256sum >/dev/null || hasher=(shasum -a 256)
  hash="$(cat "$root/package-lock.json" "$root/lab/cli/pinned-node.json" "$root/Makefile" | "${hasher[@]}")"
  set_output packages "$root/node_modules"
  set_output cache-key "raft-lab-$RUNNER_OS-$RUNNER_ARCH-${hash%% *}"
}

install() {
  make --silent --directory "$root" node_modules/.installed-runtime
}

allow_user_namespaces() {
  [[ $(sysctl -n "$userns_setting" 2>/dev/null) == 1 ]] || return 0
  if sudo -n sysctl -q "$userns_setting=0"; then
    # A self-hosted runner outlives the job.
    trap 'sudo -n sysctl -q "$userns_setting=1"' EXIT
  else
    echo "::warning title=Raft Lab::Cannot set $userns_setting=0 without sudo. A run with --adapter will not start."
  fi
}

# Prints the summaries that the lab wrote. If none of them explains the exit code, as after a usage error or a kill,
# prints the end of its output instead.
summarize() {
  local command=$1 reports=$2 exit_code=$3 summaries
  shopt -s nullglob
  summaries=("$reports"/summary.m[d] "$reports"/*/summary.md)
  # The overall summary of verify covers those of its stages.
  if [[ $command == verify ]]; then summaries=("$reports"/summary.m[d]); fi
  if ((${#summaries[@]} > 0)) && { ((exit_code == 0)) || grep -Eq '^## (FAIL|UNDECIDED|ERROR): ' "${summaries[@]}"; }; then
    awk 'FNR == 1 && NR > 1 { print "" } { print }' "${summaries[@]}"
    return
  fi
  printf '## raft-lab exited with code %s\n\n' "$exit_code"
  # Progress lines start with an ellipsis.
  sed '/^… /d; s/^/    /' "$reports/output.txt" | tail -n "$output_lines_max"
}

# Replaces this shell with a command that runs as root, and has the job's environment. sudo-rs, the sudo of Ubuntu 26.04,
# ignores a bare --preserve-env. So the variables go through a pipe, which also keeps secrets out of sudo's log.
exec_as_root() {
  # shellcheck disable=SC2016 # The shell of root expands these.
  exec sudo -n "$BASH" -c 'eval "$(cat)"; exec "$@"' bash "$@" < <(
    # As with --preserve-env, these name root.
    unset USER LOGNAME
    export -p
  )
}

# Runs a command, and copies its output to a file. If the step is cancelled or times out, the runner signals only this
# script: SIGINT, then SIGTERM 7.5 s later, and SIGKILL after another 2.5 s. The lab gets the first of these, and
# still writes a verdict. A second signal would make it exit without one.
run_interruptibly() {
  local file=$1 pipe=$1.pipe copier lab exit_code
  shift
  mkfifo "$pipe"
  (trap '' INT TERM && exec tee "$file" <"$pipe") &
  copier=$!
  exec 3>"$pipe"
  rm "$pipe"
  "$@" >&3 2>&1 3>&- &
  lab=$!
  exec 3>&-
  trap 'trap : INT TERM; kill -TERM "$lab" 2>/dev/null || true' INT TERM
  # A signal ends the wait early.
  while kill -0 "$lab" 2>/dev/null; do wait "$lab" || true; done
  wait "$lab" && exit_code=0 || exit_code=$?
  wait "$copier" || true
  return "$exit_code"
}

run() {
  local arguments=() as_root=() reports exit_code=0
  # The input is shell text, like the `run` of any other step, so quotes, variables and globs work.
  bash -n <<<"arguments=(${INPUT_RUN:-}
)" || usage_error 'The input "run" must be the arguments of one command. Check its quotes.'
  eval "arguments=(${INPUT_RUN:-}
)"
  ((${#arguments[@]} > 0)) || usage_error 'The input "run" is empty. Set it to, for example: verify --cmd ./my-node'
  case ${INPUT_SUDO:-false} in
    true) as_root=(exec_as_root) ;;
    false) allow_user_namespaces ;;
    *) usage_error "The input \"sudo\" must be true or false, but is $INPUT_SUDO." ;;
  esac

  reports="$(mktemp -d "$RUNNER_TEMP/raft-lab.XXXXXX")"
  if [[ ${arguments[0]} =~ ^(verify|test)$ ]]; then
    local argument
    for argument in "${arguments[@]}"; do
      [[ $argument != --out && $argument != --out=* ]] ||
        usage_error 'Remove --out from the input "run". The output "reports" names the folder with the reports.'
    done
    arguments+=(--out "$reports")
  # `replay` may have an --out of its own, which with --shrink names a file.
  elif [[ ${arguments[0]} == replay && ! " ${arguments[*]} " =~ \ --(out[\ =]|shrink\ ) ]]; then
    arguments+=(--out "$reports")
  fi
  set_output reports "$reports"

  run_interruptibly "$reports/output.txt" \
    ${as_root[@]+"${as_root[@]}"} env RAFT_LAB_COMMAND=raft-lab "$root/raft-lab" "${arguments[@]}" || exit_code=$?

  if ((${#as_root[@]} > 0)); then sudo -n chown -R "$(id -u):$(id -g)" "$reports"; fi
  # The upload would follow this symlink, and contain the run twice.
  rm -f "$reports/latest"
  head -c "$summary_bytes_max" <(summarize "${arguments[0]}" "$reports" "$exit_code") >>"$GITHUB_STEP_SUMMARY"
  set_output exit-code "$exit_code"
  exit "$exit_code"
}

case ${1:-} in
  locate | install | run) "$1" ;;
  *) usage_error "Expected locate, install or run, but got \"${1:-}\"." ;;
esac
