# The benchmark builds the image from this machine's etcd, and sets ETCD_IMAGE.
x-node: &node
  image: ${ETCD_IMAGE:?Run this file with make bench NAME=stores STORES=etcd-compose}
  volumes: [/data]
  environment:
    ETCD_DATA_DIR: /data/etcd
    ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_ADVERTISE_CLIENT_URLS: http://localhost:2379
services:
  n1: { <<: *node, command: 'etcd --name n1 --initial-advertise-peer-urls http://n1:2380' }
  n2: { <<: *node, command: 'etcd --name n2 --initial-advertise-peer-urls http://n2:2380' }
  n3: { <<: *node, command: 'etcd --name n3 --initial-advertise-peer-urls http://n3:2380' }
