# yaml-language-server: $schema=../../../docs/adapter.schema.json
command: mongod --replSet bench --dbpath {data} --bind_ip 0.0.0.0 --port {port} --nounixsocket
  --wiredTigerCacheSizeGB 0.25
vars:
  hosts: { all: '{id}:{port}' }
port: 27017
# initiate.py sets this timeout, to which MongoDB adds up to 15 %.
electionMs: [2000, 2300]
setup: { command: 'python3 initiate.py {n1.ip}:{n1.port} {hosts}' }
client: python3 client.py
operations: [cas, status, add, remove, list]
