#!/bin/sh
# Ensures that a container engine is running. On Debian, as root, it installs and starts one if necessary.
# Exits 0 if `docker info` works; otherwise it prints the reason and exits 1, and the caller decides whether
# to continue.
set -eu
start_limit_seconds=60

log() { echo "engine.sh: $*" >&2; }
is_running() { docker info >/dev/null 2>&1; }

if is_running; then
  log "a container engine is already running"
  exit 0
fi
if [ -n "${DOCKER_HOST:-}" ]; then
  log "DOCKER_HOST is $DOCKER_HOST, but no engine is reachable there; start it, or unset DOCKER_HOST to install one here"
  exit 1
fi
if [ "$(id -u)" -ne 0 ]; then
  log "no container engine is running, and installing one needs root; run this as root, or start Docker yourself"
  exit 1
fi

if ! command -v dockerd >/dev/null || ! command -v docker >/dev/null || ! command -v iptables >/dev/null; then
  if ! command -v apt-get >/dev/null; then
    log "no container engine is installed, and this is not Debian; install docker yourself"
    exit 1
  fi
  log "installing docker.io and iptables"
  export DEBIAN_FRONTEND=noninteractive
  if ! { apt-get update -qq && apt-get install -y -qq --no-install-recommends docker.io iptables; } >/dev/null; then
    log "apt-get could not install docker.io and iptables"
    exit 1
  fi
fi

log=$(mktemp "${TMPDIR:-/tmp}/dockerd.XXXXXX.log")
log "starting dockerd, whose log is $log"
# Start dockerd in its own session, so that it outlives this script and its terminal.
setsid dockerd >"$log" 2>&1 </dev/null &
daemon=$!

waited=0
while [ "$waited" -lt "$start_limit_seconds" ]; do
  if is_running; then
    log "the container engine is running"
    exit 0
  fi
  # Our dockerd exits at once if installing the package already started a dockerd. Wait a few more seconds for
  # that one.
  if ! kill -0 "$daemon" 2>/dev/null && [ "$start_limit_seconds" -gt $((waited + 10)) ]; then
    start_limit_seconds=$((waited + 10))
  fi
  sleep 1
  waited=$((waited + 1))
done
log "dockerd was not ready within $waited s; its last log lines:"
tail -n 20 "$log" >&2
exit 1
