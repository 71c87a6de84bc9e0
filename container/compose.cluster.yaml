# A cluster of three nodes with the echo service, and a client that greets it once a second:
#   docker compose -f container/compose.cluster.yaml up --build
# A client on the host uses the published ports.
# See docs/guides/operating/containers.md.
x-node: &node
  build: { context: .., dockerfile: container/Dockerfile, target: cluster }
  command: [node_modules/aeron-samples/dist/echo-service.js]
  shm_size: 1g
  # A member exits with code 0 when Docker stops, so `on-failure` would leave it down after a reboot.
  restart: unless-stopped
  stop_grace_period: 30s
  depends_on:
    keys: { condition: service_completed_successfully }

x-settings: &settings
  AERON_SECURITY_PEERS_FILE: /run/aeron-peers/peers.txt
  # The client on the host reaches the members through NAT.
  AERON_SECURITY_PUBLISHED_TO_CLIENTS: 'true'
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
  # Creates the keys at the first start. Each key has its own volume, so that no container sees the key of another.
  keys:
    build: { context: .., dockerfile: container/Dockerfile, target: cluster }
    user: root
    working_dir: /keys
    healthcheck: { disable: true }
    entrypoint: [sh, -ec]
    command:
      - |
        test ! -s peers/peers.txt || exit 0
        aeron-key new node0/node0.key node1/node1.key node2/node2.key --cluster production --role member --peers peers/peers.txt
        aeron-key new client/client.key --cluster production --role client --peers peers/peers.txt
        chown -R node:node .
    volumes: ['peers:/keys/peers', 'key0:/keys/node0', 'key1:/keys/node1', 'key2:/keys/node2', 'client-key:/keys/client']

  node0:
    <<: *node
    environment:
      <<: *settings
      AERON_CLUSTER_MEMBER_ID: '0'
      AERON_CLUSTER_REPLY_ENDPOINT: 'node0:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node0.key
    ports: ['127.0.0.1:9000:9000/udp', '127.0.0.1:9002:9002/udp']
    volumes: ['node0:/var/lib/aeron-cluster', 'key0:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

  node1:
    <<: *node
    environment:
      <<: *settings
      AERON_CLUSTER_MEMBER_ID: '1'
      AERON_CLUSTER_REPLY_ENDPOINT: 'node1:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node1.key
    ports: ['127.0.0.1:9100:9000/udp', '127.0.0.1:9102:9002/udp']
    volumes: ['node1:/var/lib/aeron-cluster', 'key1:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

  node2:
    <<: *node
    environment:
      <<: *settings
      AERON_CLUSTER_MEMBER_ID: '2'
      AERON_CLUSTER_REPLY_ENDPOINT: 'node2:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node2.key
    ports: ['127.0.0.1:9200:9000/udp', '127.0.0.1:9202:9002/udp']
    volumes: ['node2:/var/lib/aeron-cluster', 'key2:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

  client:
    build: { context: .., dockerfile: container/Dockerfile, target: samples }
    command: [echo-client.js, '--ingress-endpoints=0=node0:9002,1=node1:9002,2=node2:9002', --messages=3600]
    shm_size: 1g
    volumes: ['client-key:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']
    environment:
      AERON_SECURITY_KEY_FILE: /run/aeron-key/client.key
      AERON_SECURITY_PEERS_FILE: /run/aeron-peers/peers.txt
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
  peers:
  key0:
  key1:
  key2:
  client-key:
