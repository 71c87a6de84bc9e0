# Images with a media driver, with a driver and an archive, with a node of a cluster, and with the samples. Build them in the root of the clone:
#   docker build -f container/Dockerfile --target driver -t aeronmd .
#   docker build -f container/Dockerfile --target archive -t aeron-archive .
#   docker build -f container/Dockerfile --target cluster -t aeron-cluster .
#   docker build -f container/Dockerfile --target samples -t aeron-samples .
ARG NODE_VERSION=26

FROM node:${NODE_VERSION}-slim AS build
WORKDIR /build
COPY . .
RUN npm run build
RUN mkdir -p /packed/recordings && npm pack --pack-destination /packed --loglevel=error \
    -w packages/base -w packages/core -w packages/codecs -w packages/client -w packages/driver -w packages/agent -w packages/archive \
    -w packages/cluster -w packages/service-protocol -w packages/thin-client -w packages/typed -w packages/topics -w packages/view -w samples
# Each image gets its part of package-lock.json, so it has the tested version of every dependency.
RUN node tools/release/lock-image.mjs /packed/driver @aeron/driver @aeron/agent \
    && node tools/release/lock-image.mjs /packed/archive @aeron/archive @aeron/driver @aeron/agent \
    && node tools/release/lock-image.mjs /packed/samples aeron-samples @aeron/topics @aeron/view @aeron/agent

# The published packages, without sources, compiler and development dependencies.
FROM node:${NODE_VERSION}-slim AS driver-files
WORKDIR /opt/aeron
COPY --from=build /packed /packed
RUN cp /packed/driver/*.json . && npm ci --ignore-scripts --no-audit --no-fund

FROM driver-files AS archive-files
RUN cp /packed/archive/*.json . && npm ci --ignore-scripts --no-audit --no-fund

FROM archive-files AS samples-files
RUN cp /packed/samples/*.json . && npm ci --ignore-scripts --no-audit --no-fund

FROM node:${NODE_VERSION}-slim AS driver
COPY --from=driver-files /opt/aeron /opt/aeron
# Each container has its own /dev/shm. Its size is 64 MiB; change it with --shm-size (docs/guides/operating/containers.md).
ENV NODE_ENV=production \
    PATH=/opt/aeron/node_modules/.bin:$PATH \
    AERON_DIR=/dev/shm/aeron
USER node
# The check starts Node, which takes many seconds on a slow or busy machine.
HEALTHCHECK --interval=10s --timeout=30s --start-period=120s CMD ["driver-tool", "alive"]
# `docker stop` sends SIGTERM, which shuts the driver down cleanly.
ENTRYPOINT ["aeronmd"]

FROM node:${NODE_VERSION}-slim AS archive
COPY --from=archive-files /opt/aeron /opt/aeron
# Empty folders. A new volume that is mounted on one gets its owner.
COPY --from=build --chown=node:node /packed/recordings /var/lib/aeron-archive
COPY --from=build --chown=node:node /packed/recordings /var/lib/aeron-keys
ENV NODE_ENV=production \
    PATH=/opt/aeron/node_modules/.bin:$PATH \
    AERON_DIR=/dev/shm/aeron \
    AERON_ARCHIVE_DIR=/var/lib/aeron-archive \
    AERON_ARCHIVE_CONTROL_CHANNEL=aeron:udp?endpoint=localhost:8010
USER node
HEALTHCHECK --interval=10s --timeout=30s --start-period=300s CMD ["driver-tool", "alive"]
ENTRYPOINT ["aeron-archive"]

# Its arguments are the module of the service, and options. It includes the sample services.
FROM node:${NODE_VERSION}-slim AS cluster
COPY --from=samples-files /opt/aeron /opt/aeron
COPY --from=build --chown=node:node /packed/recordings /var/lib/aeron-cluster
ENV NODE_ENV=production \
    PATH=/opt/aeron/node_modules/.bin:$PATH \
    AERON_DIR=/dev/shm/aeron \
    AERON_ARCHIVE_DIR=/var/lib/aeron-cluster/archive \
    AERON_CLUSTER_DIR=/var/lib/aeron-cluster/cluster
USER node
WORKDIR /opt/aeron
# The image has no curl, and starting Node for each check would take CPU time from the member.
HEALTHCHECK --interval=5s --timeout=30s --start-period=300s \
    CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9000 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && reply=$(cat <&3) && echo \"${reply##*$'\\n'}\" && [[ $reply == 'HTTP/1.1 200 '* ]]"]
ENTRYPOINT ["aeron-cluster", "node", "--health=0.0.0.0:9000"]

FROM node:${NODE_VERSION}-slim AS samples
COPY --from=samples-files /opt/aeron /opt/aeron
ENV NODE_ENV=production \
    AERON_DIR=/dev/shm/aeron
USER node
WORKDIR /opt/aeron/node_modules/aeron-samples/dist
ENTRYPOINT ["node"]
