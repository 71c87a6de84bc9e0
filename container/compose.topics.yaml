# A topic server of three members. Their gateways are at localhost:9080, 9081 and 9082, and demand tokens:
#   mkdir container/peers && npx --no-install aeron-key new shop.key --cluster production --role client --peers container/peers/peers.txt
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

x-settings: &settings
  # The members have no keys, so their UDP ports must stay in the network of this file.
  AERON_TOPICS_MEMBERS: node0:9000,node1:9000,node2:9000
  AERON_TOPICS_DIR: /var/lib/aeron-cluster
  AERON_TOPICS_GATEWAY: 0.0.0.0:9080
  AERON_TOPICS_GATEWAY_PEERS_FILE: /run/aeron-peers/peers.txt
  # The proxy is Docker, which forwards from the loopback interface of its host. Before you publish the ports on another
  # interface, replace this with AERON_TOPICS_GATEWAY_CERT and AERON_TOPICS_GATEWAY_KEY.
  AERON_TOPICS_GATEWAY_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16

services:
  node0:
    <<: *node
    environment: { <<: *settings, AERON_TOPICS_SELF: 'node0:9000' }
    ports: ['127.0.0.1:9080:9080']
    volumes: ['topics0:/var/lib/aeron-cluster', './peers:/run/aeron-peers:ro']

  node1:
    <<: *node
    environment: { <<: *settings, AERON_TOPICS_SELF: 'node1:9000' }
    ports: ['127.0.0.1:9081:9080']
    volumes: ['topics1:/var/lib/aeron-cluster', './peers:/run/aeron-peers:ro']

  node2:
    <<: *node
    environment: { <<: *settings, AERON_TOPICS_SELF: 'node2:9000' }
    ports: ['127.0.0.1:9082:9080']
    volumes: ['topics2:/var/lib/aeron-cluster', './peers:/run/aeron-peers:ro']

volumes:
  topics0:
  topics1:
  topics2:
