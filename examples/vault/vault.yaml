# yaml-language-server: $schema=../../docs/adapter.schema.json
command: vault server -config vault.hcl
files: { vault.hcl: { from: vault.hcl.in } }
port: 8200
electionMs: [1000, 2000]
https: { ca: cert.pem }
headers: { x-vault-token: '{token}' }
afterStart:
  - request: PUT /v1/sys/init {"secret_shares":1,"secret_threshold":1}
    once: true
    keep: { unsealKey: keys.0, token: root_token }
  - { request: 'PUT /v1/sys/unseal {"key":"{unsealKey}"}', ok: { sealed: false } }
setup:
  - PUT /v1/sys/storage/raft/autopilot/configuration {"server_stabilization_time":"1s"}
  - { request: 'PUT /v1/sys/mounts/kv {"type":"kv"}', ok: [204, 400 /already in use/] }
# A node joins by itself. This request waits for its promotion.
joinRequest: { request: GET /v1/sys/storage/raft/autopilot/state, ok: { 'data.servers.{id}.status': voter } }
read: { request: 'GET /v1/kv/{key}', value: data.v, missing: '404 {"errors":[]}' }
write: PUT /v1/kv/{key} {"v":"{value}"}
status: { request: GET /v1/sys/leader, isLeader: { is_self: true } }
members:
  list:
    {
      request: GET /v1/sys/storage/raft/configuration,
      each: data.config.servers,
      node: node_id,
      isLearner: { voter: false },
    }
  remove: PUT /v1/sys/storage/raft/remove-peer {"server_id":"{id}"}
snapshotInstallLine: Installed remote snapshot
