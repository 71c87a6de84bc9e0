# A cluster of three nodes with the echo service, and a client that greets it once a second:
#   docker compose -f container/compose.cluster.yaml up --build
# A client on the host uses the published ports. The members have no keys, so they are published only on loopback.
# See docs/guides/operating/containers.md.
x-node: &node
  build: { context: .., dockerfile: container/Dockerfile, target: cluster }
  command: [node_modules/aeron-samples/dist/echo-service.js]
  shm_size: 1g
  # A member exits with code 0 when Docker stops, so `on-failure` would leave it down after a reboot.
  restart: unless-stopped
  stop_grace_period: 30s

x-settings: &settings
  # Each member: id, then its endpoints for clients, consensus, log, catch-up and archive.
  AERON_CLUSTER_MEMBERS: "\
    0,node0:9002,node0:9003,node0:9004,node0:9005,node0:9001|\
    1,node1:9002,node1:9003,node1:9004,node1:9005,node1:9001|\
    2,node2:9002,node2:9003,node2:9004,node2:9005,node2:9001"
  # Short terms, because a fast stream keeps three terms in shared memory.
  AERON_CLUSTER_LOG_CHANNEL: aeron:udp?term-length=4m
  AERON_TERM_BUFFER_LENGTH: 1m
  AERON_IPC_TERM_BUFFER_LENGTH: 4m

services:
  node0:
    <<: *node
    environment: { <<: *settings, AERON_CLUSTER_MEMBER_ID: '0', AERON_CLUSTER_REPLY_ENDPOINT: 'node0:9000' }
    ports: ['127.0.0.1:9000:9000/udp', '127.0.0.1:9002:9002/udp']
    volumes: ['node0:/var/lib/aeron-cluster']

  node1:
    <<: *node
    environment: { <<: *settings, AERON_CLUSTER_MEMBER_ID: '1', AERON_CLUSTER_REPLY_ENDPOINT: 'node1:9000' }
    ports: ['127.0.0.1:9100:9000/udp', '127.0.0.1:9102:9002/udp']
    volumes: ['node1:/var/lib/aeron-cluster']

  node2:
    <<: *node
    environment: { <<: *settings, AERON_CLUSTER_MEMBER_ID: '2', AERON_CLUSTER_REPLY_ENDPOINT: 'node2:9000' }
    ports: ['127.0.0.1:9200:9000/udp', '127.0.0.1:9202:9002/udp']
    volumes: ['node2:/var/lib/aeron-cluster']

  client:
    build: { context: .., dockerfile: container/Dockerfile, target: samples }
    command: [echo-client.js, '--ingress-endpoints=0=node0:9002,1=node1:9002,2=node2:9002', --messages=3600]
    shm_size: 1g
    environment:
      AERON_SAMPLE_EMBEDDEDMEDIADRIVER: 'true'
      AERON_TERM_BUFFER_LENGTH: 1m
      # Where the cluster sends its answers. With localhost it would send them to itself.
      AERON_CLUSTER_EGRESS_CHANNEL: aeron:udp?endpoint=client:0
      AERON_CLUSTER_MESSAGE_TIMEOUT: 30s
    depends_on:
      node0: { condition: service_healthy }
      node1: { condition: service_healthy }
      node2: { condition: service_healthy }

volumes:
  node0:
  node1:
  node2:
