# yaml-language-server: $schema=../../docs/adapter.schema.json
command: consul agent -server -node {id} -bind {ip} -client {ip} -data-dir {data}
  {bootstrap} {peers} -config-file server.hcl
vars:
  bootstrap: { initial: '-bootstrap-expect {count}' }
  peers: { others: '-retry-join {ip}', separator: ' ' }
port: 8500
electionMs: [1000, 2000]
read: GET /v1/kv/{key}?raw&consistent
write: PUT /v1/kv/{key} {value}
status: { request: GET /v1/agent/self, role: Stats.raft.state, term: Stats.raft.term }
members:
  list:
    {
      request: GET /v1/operator/raft/configuration,
      each: Servers,
      node: Address,
      isLearner: { Voter: false },
    }
  remove: { request: PUT /v1/agent/leave, to: member }
snapshotInstallLine: Installed remote snapshot
files: { node-id: '00000000-0000-0000-0000-00000000{n+1000}' }
