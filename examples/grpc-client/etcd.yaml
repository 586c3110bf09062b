command: etcd --name {id} --initial-cluster {peers} {peerUrls} {clientUrls} {timeouts}
vars:
  peers: { all: '{id}=http://{ip}:2380' }
  peerUrls: --listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
  clientUrls: --listen-client-urls http://{ip}:{port} --advertise-client-urls http://{ip}:{port}
  timeouts: --heartbeat-interval 50 --election-timeout {electionMs}
port: 2379
electionMs: [300, 600]
client: python3 client.py
