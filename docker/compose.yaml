# Three reference nodes on one network for manual experiments, without the lab or faults. See README.md in
# this folder.
name: raft-lab-by-hand

x-node: &node
  image: ${RAFT_LAB_NODE_IMAGE:-raft-lab/node:latest}
  # Named volumes are owned by root, so the node runs as root.
  user: '0:0'
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  tmpfs: [/tmp]
  mem_limit: 512m

x-environment: &environment
  RAFT_PEERS: n1=n1:7001,n2=n2:7001,n3=n3:7001
  RAFT_VOTERS: n1,n2,n3
  RAFT_LISTEN_PEER: 0.0.0.0:7001
  RAFT_LISTEN_CLIENT: 0.0.0.0:8080
  RAFT_DATA: /data
  RAFT_HEARTBEAT_MS: '50'
  RAFT_ELECTION_MS: 150-300
  RAFT_SNAPSHOT_ENTRIES: '1000'
  # The token need not be secret, because the ports below are published on loopback only.
  RAFT_CLUSTER_TOKEN: '00000000000000000000000000000000'

services:
  n1:
    <<: *node
    environment: { <<: *environment, RAFT_ID: n1 }
    ports: ['127.0.0.1:8081:8080']
    volumes: ['n1:/data']
  n2:
    <<: *node
    environment: { <<: *environment, RAFT_ID: n2 }
    ports: ['127.0.0.1:8082:8080']
    volumes: ['n2:/data']
  n3:
    <<: *node
    environment: { <<: *environment, RAFT_ID: n3 }
    ports: ['127.0.0.1:8083:8080']
    volumes: ['n3:/data']

volumes:
  n1:
  n2:
  n3:
