# See docs/guides/operating/containers.md.

# The number of members. Changing it adds or removes members. 0 stops the cluster and keeps its members.
replicas: 3

# It needs node and cluster-tool on its PATH.
image: aeron-cluster:0.5.0
imagePullSecrets: []

# Starts one member. MEMBER_SELF, MEMBER_DIRECTORY and MEMBER_HEALTH are the options self, directory and health of `serve`.
command: [aeron-cluster, node, '--health=$(MEMBER_HEALTH)', node_modules/aeron-samples/dist/echo-service.js]

# Further variables, such as the settings of docs/reference/CONFIG.md.
env: {}

keys:
  # A Secret with peers.txt, and with 0.key, 1.key and so on for the pods. Each member gets only its own.
  secretName: ''
  # Without keys, whoever reaches a member can read and change all that the cluster has.
  insecure: false

# A member uses this UDP port and the five above it.
port: 9000
# /health, /ready and /metrics.
healthPort: 9100
# Whether the pods have the annotations by which Prometheus finds /metrics.
scrape: true
clusterDomain: cluster.local

# HTTP and WebSocket for topics and typed services, at the Service RELEASE-gateway. See docs/guides/topics/gateway.md.
# `aeron-topics serve` needs nothing more. Your own program passes JSON.parse(process.env.MEMBER_GATEWAY) as the option gateway.
gateway:
  enabled: false
  port: 9080
  serviceType: ClusterIP
  # It needs one of these two: a Secret of the type kubernetes.io/tls, or the networks of the proxies that end TLS.
  tlsSecretName: ''
  proxies: []
  # The web pages that may use it.
  origins: []
  # The keys of clients issue tokens. So does this identity provider: { jwks, issuer, audience, claim }.
  provider: {}
  # A ConfigMap with revoked.txt. Each line is a caller, or the id of a token, that is rejected.
  revokedConfigMap: ''

# Only pods of this namespace with the label RELEASE-client, RELEASE-replica or RELEASE-monitor set to 'true' reach the members.
# The lists add further peers of a NetworkPolicy, such as { namespaceSelector: { matchLabels: { team: shop } } }.
networkPolicy:
  enabled: true
  # They reach the ingress.
  clients: []
  # Backups, and standbys outside of this release. They reach all UDP ports.
  replicas: []
  # They reach only the gateway, such as an ingress controller. The clients reach it too.
  gateway: []
  # They reach the health port.
  monitors: []

storage:
  size: 10Gi
  className: ''
# The heap gets what the others leave of the limit: 2048 MiB by default, and 1280 MiB with a gateway.
memory:
  limitMiB: 5120
  # The size of /dev/shm, which counts against the limit. The driver uses at most 40 % of the limit, however large
  # this is. `aeron-cluster config doctor` estimates the need.
  sharedMiB: 2048
  # For buffers, the other threads, and the tools that the pod runs.
  otherMiB: 1024
  # Counts only with gateway.enabled. The gateway's thread has a heap of 384 MiB, and its buffers lie outside that heap.
  gatewayMiB: 768
# There is no CPU limit, because a throttled member misses heartbeats. The request for memory is the limit, unless it is set here.
resources:
  requests: { cpu: '1' }
# No two members get the same value of this label of the machines. With '', they may share a machine.
spreadBy: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
# The time for loading the snapshots, or for joining the cluster, before the pod is restarted.
startupSeconds: 600
# The time for a leadership transfer or a removal, before the pod is killed.
terminationSeconds: 90
