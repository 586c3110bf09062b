# yaml-language-server: $schema=../../docs/adapter.schema.json
command: etcd --name {id} --initial-cluster {peers} --initial-cluster-state {state}
  --listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
  --listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379
  --heartbeat-interval {heartbeatMs} --election-timeout {electionMs} --snapshot-count {snapshotEntries}
vars: { peers: { all: '{id}=http://{ip}:2380' }, state: { initial: new, added: existing } }
port: 2379
electionMs: [500, 1000]
read:
  request: POST /v3/kv/range {"key":"{key|base64}"}
  value: kvs.0.value
  base64: true
  missing: 200 /^\{"header":\{[^}]*\}\}$/
write: { request: 'POST /v3/kv/put {"key":"{key|base64}","value":"{value|base64}"}', ok: 200 }
status: { request: GET /debug/vars, role: '"raft.status".raftState', term: '"raft.status".term' }
members:
  startsFirst: false
  ok: 200
  list: { request: 'POST /v3/cluster/member/list {}', each: members, node: peerURLs.0, id: ID }
  add: POST /v3/cluster/member/add {"peerURLs":["http://{ip}:2380"]}
  remove: POST /v3/cluster/member/remove {"ID":"{memberId}"}
transfer: { request: 'POST /v3/maintenance/transfer-leadership {"targetID":"{memberId}"}', ok: 200 }
snapshotInstallLine: /finished applying incoming snapshot|"applied snapshot"/
