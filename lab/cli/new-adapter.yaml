# Tells Raft Lab how to start a key-value store, and how to call it. docs/reference/yaml-adapter.md describes every field.

# Starts one node, in its empty data directory {data}. Paths of files are relative to this file.
# {id} is the node's name and host name (n1, n2, …), and {ip} its address. {n} counts from 1, and {n-1} from 0.
command: ./my-store --id {id} --http {ip}:{port} --raft {ip}:7000 --peers {peers} --dir {data}
vars:
  peers: { all: '{id}={ip}:7000', separator: ',' } # "others" in place of "all" omits the node itself
port: 8000 # the client port; also '{n+8000}' or [8001, 8002, 8003]

# A response that is not described here has an unknown outcome, and the lab quotes it.
read:
  request: GET /kv/{key}
  # value: data.value # a JSON path or a /pattern/; by default, the whole body
  # missing: key not found # by default, 404 with an empty body
write:
  request: PUT /kv/{key} {value} # or: POST /set {"key":"{key}","value":"{value}"}
  # ok: { success: true } # by default, 2xx with an empty body, ok or true
# refused: [307, { error: not the leader }] # only responses after which a write can never take effect

# Optional: the first start of n1, and of the nodes that join it.
# bootstrap: --bootstrap
# join: --join {leader.ip}:{leader.port}

# Optional: lets faults target the leader.
# status: { request: GET /status, role: state, term: term }

# Optional: membership changes, and the log line by which the lab counts snapshot installs.
# members: { add: 'POST /join?id={id}&addr={ip}:7000', remove: 'POST /remove?id={id}' }
# snapshotInstallLine: Installed remote snapshot

# nodes: 3 # if the size is fixed
# electionMs: [1000, 3000] # the store's election timeout; a shorter one makes runs faster
# durability: none # if the store keeps no data across restarts; "unflushed" if it does not call fsync
