# examples/released/pysyncobj/node.py
env:
  RAFT_ID: '{id}'
  RAFT_PEERS: '{peers}'
  RAFT_VOTERS: '{voters}'
  RAFT_LISTEN_PEER: '{ip}:7000'
  RAFT_LISTEN_CLIENT: '{ip}:{port}'
  RAFT_DATA: '{data}'
  RAFT_ELECTION_MS: '{electionMs}-{electionMaxMs}'
  RAFT_CLUSTER_TOKEN: unused
  # In all four versions, a late request on a replaced connection loses writes too.
  ONE_CONNECTION: '1'
vars:
  peers: { all: '{id}={ip}:7000' }
  voters: { all: '{id}' }
port: 8000
electionMs: [250, 500]
durability: unflushed
read: { request: 'GET /registers/{key}', value: value, missing: '200 /"value": ?null/' }
write: { request: 'PUT /registers/{key} {"value":"{value}"}', ok: 200 }
refused: 503
status: { request: GET /status, role: role, term: term, leader: leader }
