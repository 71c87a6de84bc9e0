# Simulates two hosts. Each has a media driver and an application. The publisher sends to the subscriber over UDP:
#   docker compose -f container/compose.yaml up --build
# An application shares a tmpfs volume with the driver of its host. The two hosts share only the network.
x-driver: &driver
  build: { context: .., dockerfile: container/Dockerfile, target: driver }
  restart: unless-stopped
  environment:
    # A fast stream keeps three terms of shared memory.
    AERON_TERM_BUFFER_LENGTH: 4m

x-program: &program
  build: { context: .., dockerfile: container/Dockerfile, target: samples }

# Unlike a /dev/shm that is shared with `ipc`, a volume stays the same when the driver's container restarts.
x-shared-memory: &shared-memory
  driver_opts: { type: tmpfs, device: tmpfs, o: 'size=1g,uid=1000' }

services:
  host-a:
    <<: *driver
    volumes: ['shm-a:/dev/shm']

  publisher:
    <<: *program
    volumes: ['shm-a:/dev/shm']
    depends_on:
      host-a: { condition: service_healthy }
    command: [basic-publisher.js, '--channel=aeron:udp?endpoint=host-b:20121', --messages=60, --linger=5s]

  host-b:
    <<: *driver
    volumes: ['shm-b:/dev/shm']

  subscriber:
    <<: *program
    # This sample exits when it loses its driver.
    restart: unless-stopped
    volumes: ['shm-b:/dev/shm']
    depends_on:
      host-b: { condition: service_healthy }
    command: [basic-subscriber.js, '--channel=aeron:udp?endpoint=host-b:20121']

volumes:
  shm-a: *shared-memory
  shm-b: *shared-memory
