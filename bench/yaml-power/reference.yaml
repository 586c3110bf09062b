# The reference node as an unmodified store. --cmd supplies the program.
env:
  RAFT_ID: '{id}'
  RAFT_PEERS: '{peers}'
  RAFT_VOTERS: '{founders}'
  RAFT_LISTEN_PEER: '{ip}:7000'
  RAFT_LISTEN_CLIENT: '{ip}:{port}'
  RAFT_DATA: '{data}'
  RAFT_HEARTBEAT_MS: '{heartbeatMs}'
  RAFT_ELECTION_MS: '{electionMs}-{electionMaxMs}'
  RAFT_SNAPSHOT_ENTRIES: '{snapshotEntries}'
  RAFT_CLUSTER_TOKEN: abcdefabcdefabcdefabcdefabcdefab
vars:
  peers: { all: '{id}={ip}:7000', spares: true }
  ids: { all: '{id}' }
  founders: { initial: '{ids}' }
  voters: { all: '"{id}"' }
port: 8000
electionMs: [150, 300]
headers: { authorization: Bearer abcdefabcdefabcdefabcdefabcdefab }
read: { request: 'GET /registers/{key}', value: value, missing: '200 /"value":null/' }
write: { request: 'PUT /registers/{key} {"value":"{value}"}', ok: 200 }
refused: [503, 409]
status:
  request: GET /status
  role: role
  term: term
  leader: leader
  commitIndex: commitIndex
  appliedIndex: appliedIndex
  snapshotsInstalled: snapshotsInstalled
members:
  ok: 200
  list: { request: GET /membership, each: voters, learners: learners }
  set:
    - { request: GET /membership, keep: { index: index } }
    - { request: 'PUT /membership {"voters":[{voters}],"learners":[]}', headers: { if-match: '"{index}"' } }
transfer: POST /leader {"to":"{id}"}
digest: { request: GET /status, hash: appliedHash, index: appliedIndex }
