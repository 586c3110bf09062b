#!/bin/sh
# Ensures that Slurm is running. On Debian, as root, it installs and starts a single-machine Slurm if
# necessary. Exits 0 if jobs can be submitted; otherwise it prints the reason and exits 1. `.ci/slurm.sh stop`
# stops it again.
set -eu
start_limit_seconds=30
config=/etc/slurm/slurm.conf
state=/var/lib/raft-lab-slurm

log() { echo "slurm.sh: $*" >&2; }
is_running() { sinfo --noheader --states=idle,mixed,allocated 2>/dev/null | grep -q .; }

if [ "${1:-}" = stop ]; then
  for daemon in slurmd slurmctld munged; do
    [ ! -s "$state/$daemon.pid" ] || kill "$(cat "$state/$daemon.pid")" 2>/dev/null || true
  done
  # The daemons write to the state folder until they have exited.
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    rm -rf "$state" 2>/dev/null && break
    sleep 1
  done
  ! grep -qs "^# Written by slurm.sh" "$config" || rm "$config"
  exit 0
fi
if is_running; then
  log "Slurm is already running"
  exit 0
fi
if [ "$(id -u)" -ne 0 ]; then
  log "Slurm is not running, and installing it needs root"
  exit 1
fi
if [ -e "$config" ] && ! grep -q "^# Written by slurm.sh" "$config"; then
  log "$config exists, but Slurm is not running; start it, or remove the file to have a new one written"
  exit 1
fi
if ! command -v slurmctld >/dev/null || ! command -v slurmd >/dev/null || ! command -v munged >/dev/null; then
  if ! command -v apt-get >/dev/null; then
    log "no Slurm is installed, and this is not Debian"
    exit 1
  fi
  log "installing slurm-wlm and munge"
  export DEBIAN_FRONTEND=noninteractive
  if ! { apt-get update -qq && apt-get install -y -qq --no-install-recommends slurm-wlm munge; } >/dev/null; then
    log "apt-get could not install slurm-wlm and munge"
    exit 1
  fi
fi

host=$(hostname -s)
mkdir -p "$state" /etc/slurm
cat >"$config" <<END
# Written by slurm.sh: a single machine that uses only the loopback interface.
ClusterName=raft-lab
SlurmctldHost=$host(127.0.0.1)
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=root
StateSaveLocation=$state/controller
SlurmdSpoolDir=$state/node
SlurmctldPidFile=$state/slurmctld.pid
SlurmdPidFile=$state/slurmd.pid
SlurmctldLogFile=$state/slurmctld.log
SlurmdLogFile=$state/slurmd.log
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
ReturnToService=2
KillWait=10
NodeName=$host NodeAddr=127.0.0.1 CPUs=$(nproc)
PartitionName=all Nodes=ALL Default=YES
END

log "starting munged, slurmctld and slurmd, whose logs are in $state"
if ! munge --no-input >/dev/null 2>&1; then
  install -d -o munge -g munge -m 755 /run/munge
  install -o munge -g munge -m 600 /dev/null "$state/munged.pid"
  setpriv --reuid munge --regid munge --clear-groups munged --pid-file "$state/munged.pid"
fi
slurmctld
slurmd

waited=0
while [ "$waited" -lt "$start_limit_seconds" ]; do
  if is_running; then
    log "Slurm is running"
    exit 0
  fi
  sleep 1
  waited=$((waited + 1))
done
log "Slurm was not ready within $waited s; the last log lines of its daemons:"
tail -n 10 "$state"/*.log >&2
exit 1
