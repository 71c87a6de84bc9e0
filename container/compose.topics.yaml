# A topic server of three members. Their gateways are at localhost:9080, 9081 and 9082:
#   docker compose -f container/compose.topics.yaml up --build
# See docs/guides/operating/containers.md.
x-node: &node
  build: { context: .., dockerfile: container/Dockerfile, target: cluster }
  entrypoint: [aeron-topics]
  command: [serve, '--health=0.0.0.0:9000']
  shm_size: 1g
  # A member exits with code 0 when Docker stops, so `on-failure` would leave it down after a reboot.
  restart: unless-stopped
  stop_grace_period: 30s
  depends_on:
    keys: { condition: service_completed_successfully }

x-settings: &settings
  AERON_SECURITY_PEERS_FILE: /run/aeron-peers/peers.txt
  AERON_TOPICS_MEMBERS: node0:9000,node1:9000,node2:9000
  AERON_TOPICS_DIR: /var/lib/aeron-cluster
  AERON_TOPICS_GATEWAY: 0.0.0.0:9080
  # The proxy is Docker, which forwards from the loopback interface of its host. Before you publish the ports on another
  # interface, replace this with AERON_TOPICS_GATEWAY_CERT and AERON_TOPICS_GATEWAY_KEY.
  AERON_TOPICS_GATEWAY_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16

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
        aeron-key new shop/shop.key --cluster production --role client --peers peers/peers.txt
        chown -R node:node .
    volumes: ['peers:/keys/peers', 'key0:/keys/node0', 'key1:/keys/node1', 'key2:/keys/node2', 'shop-key:/keys/shop']

  node0:
    <<: *node
    environment:
      <<: *settings
      AERON_TOPICS_SELF: 'node0:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node0.key
    ports: ['127.0.0.1:9080:9080']
    volumes: ['topics0:/var/lib/aeron-cluster', 'key0:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

  node1:
    <<: *node
    environment:
      <<: *settings
      AERON_TOPICS_SELF: 'node1:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node1.key
    ports: ['127.0.0.1:9081:9080']
    volumes: ['topics1:/var/lib/aeron-cluster', 'key1:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

  node2:
    <<: *node
    environment:
      <<: *settings
      AERON_TOPICS_SELF: 'node2:9000'
      AERON_SECURITY_KEY_FILE: /run/aeron-key/node2.key
    ports: ['127.0.0.1:9082:9080']
    volumes: ['topics2:/var/lib/aeron-cluster', 'key2:/run/aeron-key:ro', 'peers:/run/aeron-peers:ro']

volumes:
  topics0:
  topics1:
  topics2:
  peers:
  key0:
  key1:
  key2:
  shop-key:
