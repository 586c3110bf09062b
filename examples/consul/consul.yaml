# yaml-language-server: $schema=../../docs/adapter.schema.json
command: consul agent -server -node {id} -bind {ip} -client {ip} -data-dir {data}
  -bootstrap-expect {count} {peers} -config-file server.hcl
vars:
  peers: { others: '-retry-join {ip}', separator: ' ' }
port: 8500
electionMs: [1000, 2000]
read: GET /v1/kv/{key}?raw&consistent
write: PUT /v1/kv/{key} {value}
status: { request: GET /v1/agent/self, role: Stats.raft.state, term: Stats.raft.term }
