# yaml-language-server: $schema=../../../docs/adapter.schema.json
# The keys are global parameters, which RabbitMQ keeps in Khepri, its metadata store on the Raft library Ra.
command: rabbitmq-server
vars:
  seeds: { all: 'cluster_formation.classic_config.nodes.{n} = rabbit@{id}', separator: "\n" }
env:
  HOME: '{data}'
  RABBITMQ_NODENAME: rabbit@{id}
  RABBITMQ_CONFIG_FILE: '{data}/rabbitmq.conf'
  RABBITMQ_ENABLED_PLUGINS_FILE: '{data}/enabled_plugins'
  RABBITMQ_MNESIA_BASE: '{data}/db'
  # RabbitMQ does not flush this file, and does not boot if a power cut has emptied it. Outside {data}, it loses nothing.
  RABBITMQ_FEATURE_FLAGS_FILE: '{data}.feature_flags'
  RABBITMQ_LOG_BASE: '{data}/log'
  RABBITMQ_LOGS: '-'
  # The +sbwt flags turn off busy waiting, which RabbitMQ advises for a shared machine.
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -setcookie bench +sbwt none +sbwtdcpu none +sbwtdio none -kernel net_ticktime 8
files:
  enabled_plugins: '[rabbitmq_management].'
  rabbitmq.conf: |
    loopback_users = none
    cluster_formation.peer_discovery_backend = classic_config
    {seeds}
port: 15672
electionMs: [2000, 10000]
startMs: 120000
# A node reads metadata from its own replica.
localReads: all
# The default user, guest:guest.
headers: { authorization: Basic Z3Vlc3Q6Z3Vlc3Q= }
read:
  request: GET /api/global-parameters/{key}
  value: value
  missing: { $status: 404, error: Object Not Found }
write:
  request: PUT /api/global-parameters/{key} {"value":"{value}"}
  ok: [201, 204]
