# One host with an archive: a publisher whose messages are recorded, and a subscriber that may come at any time and reads them all.
#   docker compose -f container/compose.archive.yaml up --build
# The recordings are in a volume, and stay when the containers are gone.
x-program: &program
  build: { context: .., dockerfile: container/Dockerfile, target: samples }
  volumes: ['shm:/dev/shm']
  depends_on:
    archive: { condition: service_healthy }

services:
  archive:
    build: { context: .., dockerfile: container/Dockerfile, target: archive }
    restart: unless-stopped
    stop_grace_period: 30s
    environment:
      AERON_IPC_TERM_BUFFER_LENGTH: 4m
      # The oldest recordings go when there are more bytes.
      AERON_ARCHIVE_RETENTION_MAX_BYTES: 10g
    volumes: ['recordings:/var/lib/aeron-archive', 'shm:/dev/shm']

  publisher:
    <<: *program
    command: [recorded-basic-publisher.js, '--channel=aeron:ipc', --messages=60]

  subscriber:
    <<: *program
    restart: on-failure
    command: [replayed-basic-subscriber.js]

volumes:
  recordings:
  # Unlike a /dev/shm that is shared with `ipc`, a volume stays the same when the archive's container restarts.
  shm:
    driver_opts: { type: tmpfs, device: tmpfs, o: 'size=1g,uid=1000' }
