# yaml-language-server: $schema=../../../docs/adapter.schema.json
# The benchmark builds microraft-server from src/.
command: microraft-server --id {id} --http {ip}:{port} --raft {ip}:7000 --peers {peers} --dir {data}
  --snapshot-entries {snapshotEntries}
vars:
  members: { all: '{id}={ip}:7000' }
  others: { others: '{id}={ip}:7000' }
  # A node that is not among its initial members starts as a learner.
  peers: { initial: '{members}', added: '{others}' }
port: 8000
# Main.java sets the timeouts.
electionMs: [2000, 3500]
read: GET /read?key={key}
write: POST /write?key={key}&value={value}
cas:
  request: POST /cas?key={key}&from={from}&value={value}
  create: POST /cas?key={key}&value={value}
  mismatch: 412
refused: 421
status:
  request: GET /status
  role: role
  term: term
  leader: leader
  lastLogIndex: lastLogIndex
  commitIndex: commitIndex
  # MicroRaft applies an entry in the task that commits it.
  appliedIndex: commitIndex
  snapshotIndex: snapshotIndex
  snapshotsInstalled: snapshotsInstalled
members:
  list: { request: GET /members, node: id, isLearner: { voter: false } }
  add: POST /add?id={id}&address={ip}:7000
  promote: POST /promote?id={id}
  remove: POST /remove?id={id}
transfer: POST /transfer?id={id}
snapshot: POST /snapshot
digest: { request: GET /digest, hash: hash, index: index }
