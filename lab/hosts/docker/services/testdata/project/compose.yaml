# Two nodes without consensus, with the features of a real project. The test writes .env.
x-node: &node
  image: ${TAG}
  env_file: node.env
  entrypoint: [node, /entry.mjs]
  restart: on-failure
services:
  seed:
    <<: *node
    build: { context: ., args: { BASE: '${BASE}' } }
    hostname: first
    networks: { default: { ipv4_address: '${SUBNET}.10', aliases: [leader] } }
    volumes: ['./entry.mjs:/entry.mjs', './settings:/settings', 'kept:/data']
    healthcheck: { test: [CMD, cat, /tmp/starts] }
  follower:
    <<: *node
    container_name: ${COMPOSE_PROJECT_NAME}-second
    depends_on: { seed: { condition: service_healthy } }
    volumes: ['./entry.mjs:/entry.mjs:ro', './data:/data', './missing:/missing']
    configs: [{ source: greeting, mode: 0440, uid: '7' }]
  cluster-init:
    image: ${BASE}
    restart: on-failure
    depends_on: [follower]
    command: [node, -e, 'fetch("http://follower:8080/listen/0.0.0.0:4321")']
  monitor:
    image: ${BASE}
    user: root
    stop_signal: SIGKILL
    command: [sh, -c, 'echo mine >/data/state; sleep 600']
    volumes: ['kept:/data']
    networks: { default: { ipv4_address: '${SUBNET}.20' } }
configs:
  greeting: { content: hello }
volumes:
  kept:
networks:
  default: { ipam: { config: [{ subnet: '${SUBNET}.0/24' }] } }
