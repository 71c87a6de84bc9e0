# Simulates two hosts. Each has a media driver and a program. The publisher sends to the subscriber over UDP:
#   docker compose -f container/compose.yaml up --build
# A program shares /dev/shm with the driver of its host (`ipc`). The two hosts share only the network.
x-driver: &driver
  build: { context: .., dockerfile: container/Dockerfile, target: driver }
  ipc: shareable
  shm_size: 256m
  environment:
    # A fast stream keeps three terms of shared memory.
    AERON_TERM_BUFFER_LENGTH: 4m

x-program: &program
  build: { context: .., dockerfile: container/Dockerfile, target: samples }

services:
  host-a:
    <<: *driver

  publisher:
    <<: *program
    ipc: service:host-a
    depends_on:
      host-a: { condition: service_healthy }
    command: [basic-publisher.js, '--channel=aeron:udp?endpoint=host-b:20121', --messages=60, --linger=5s]

  host-b:
    <<: *driver

  subscriber:
    <<: *program
    ipc: service:host-b
    depends_on:
      host-b: { condition: service_healthy }
    command: [basic-subscriber.js, '--channel=aeron:udp?endpoint=host-b:20121']
