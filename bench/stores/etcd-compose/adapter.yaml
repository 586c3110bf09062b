# yaml-language-server: $schema=../../../docs/adapter.schema.json
compose: compose.yaml
vars:
  peers: { all: '{id}=http://{id}:2380' }
  state: { initial: new, added: existing }
env:
  ETCD_INITIAL_CLUSTER: '{peers}'
  ETCD_INITIAL_CLUSTER_STATE: '{state}'
  ETCD_SNAPSHOT_COUNT: '{snapshotEntries}'
port: 2379
# etcd's default.
electionMs: [1000, 2000]
read:
  request: POST /v3/kv/range {"key":"{key|base64}"}
  value: kvs.0.value
  base64: true
  missing: 200 /^\{"header":\{[^}]*\}\}$/
write: { request: 'POST /v3/kv/put {"key":"{key|base64}","value":"{value|base64}"}', ok: 200 }
cas:
  request: >-
    POST /v3/kv/txn {"compare":[{"key":"{key|base64}","target":"VALUE","value":"{from|base64}"}],
    "success":[{"requestPut":{"key":"{key|base64}","value":"{value|base64}"}}]}
  create: >-
    POST /v3/kv/txn {"compare":[{"key":"{key|base64}","target":"CREATE","createRevision":"0"}],
    "success":[{"requestPut":{"key":"{key|base64}","value":"{value|base64}"}}]}
  ok: { succeeded: true }
  # The gateway leaves out a field that is false.
  mismatch: 200 /^\{"header":\{[^}]*\}\}$/
status: { request: GET /debug/vars, role: '"raft.status".raftState', term: '"raft.status".term' }
members:
  startsFirst: false
  # etcd never accepts a removed member's data again.
  rejoin: empty
  ok: 200
  list: { request: 'POST /v3/cluster/member/list {}', each: members, node: peerURLs.0, id: ID }
  add: POST /v3/cluster/member/add {"peerURLs":["http://{id}:2380"]}
  remove: POST /v3/cluster/member/remove {"ID":"{memberId}"}
transfer: { request: 'POST /v3/maintenance/transfer-leadership {"targetID":"{memberId}"}', ok: 200 }
snapshotInstallLine: /finished applying incoming snapshot|"applied snapshot"/
