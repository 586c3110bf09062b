# yaml-language-server: $schema=../../../docs/adapter.schema.json
command: dqlite-demo --api {ip}:{port} --db {ip}:9000 --dir {data} --verbose
join: --join {n1.ip}:9000
port: 8000
# go-dqlite keeps three voters, and makes every further node a standby.
nodes: 3
electionMs: [3000, 6000]
# The demo responds with status 200 to everything, and starts an error's text with "Error:".
read:
  request: GET /{key}
  value: /^(\w+)$/
  missing: no rows in result set
write:
  request: PUT /{key} {value}
  ok: done
