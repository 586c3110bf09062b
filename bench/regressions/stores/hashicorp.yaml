# examples/own-api. It takes no snapshots here: no case needs them, and every release has bugs in them.
arguments: -id {id} -data {data} -listen {ip}:{port} -peer-listen {ip}:7000 -peers {peers} {mode}
  -election {electionMs}ms -snapshot-interval 24h
vars:
  peers: { all: '{id}={ip}:7000' }
  mode: { added: -join }
port: 8000
electionMs: [250, 500]
read: GET /kv/{key}
write: PUT /kv/{key} {value}
refused: 421
status:
  request: GET /raft
  role: state
  term: term
  leader: leader
  lastLogIndex: last_log_index
  commitIndex: commit_index
  appliedIndex: applied_index
members:
  list: { request: GET /members, each: voters, learners: learners }
  add: POST /operate/add?node={id}&address={ip}:7000
  promote: POST /operate/promote?node={id}&address={ip}:7000
  remove: POST /operate/remove?node={id}
transfer: POST /operate/lead?node={id}
