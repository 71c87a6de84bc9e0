# A cluster of three nodes in Kubernetes 1.28 or later. See docs/guides/cluster-containers.md.
apiVersion: v1
kind: Service
metadata: { name: aeron }
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: aeron }
  ports: [{ name: ingress, port: 9002, protocol: UDP }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: aeron }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: aeron } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: aeron }
spec:
  serviceName: aeron
  replicas: 3
  # One member alone never becomes ready, so all must start together. Updates still go one by one.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: aeron } }
  template:
    metadata: { labels: { app: aeron } }
    spec:
      # Otherwise each service whose name begins with "aeron" adds AERON_* variables.
      enableServiceLinks: false
      securityContext: { runAsUser: 1000, fsGroup: 1000 }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: aeron } } }
      initContainers:
        - name: doctor
          image: &image aeron-cluster:0.1.0
          command: [aeron-cluster, config, doctor]
          env: &settings
            - name: AERON_CLUSTER_MEMBER_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # A pod has its own full name in /etc/hosts, so it can bind before DNS knows it.
            - { name: A, value: aeron-0.aeron.$(NAMESPACE).svc.cluster.local }
            - { name: B, value: aeron-1.aeron.$(NAMESPACE).svc.cluster.local }
            - { name: C, value: aeron-2.aeron.$(NAMESPACE).svc.cluster.local }
            - name: AERON_CLUSTER_MEMBERS
              value: "\
                0,$(A):9002,$(A):9003,$(A):9004,$(A):9005,$(A):9001|\
                1,$(B):9002,$(B):9003,$(B):9004,$(B):9005,$(B):9001|\
                2,$(C):9002,$(C):9003,$(C):9004,$(C):9005,$(C):9001"
            - { name: AERON_CLUSTER_LOG_CHANNEL, value: 'aeron:udp?term-length=4m' }
            - { name: AERON_TERM_BUFFER_LENGTH, value: 1m }
            - { name: AERON_IPC_TERM_BUFFER_LENGTH, value: 4m }
          volumeMounts: &mounts
            - { name: data, mountPath: /var/lib/aeron-cluster }
            - { name: shared-memory, mountPath: /dev/shm }
      containers:
        - name: node
          image: *image
          args: [node_modules/aeron-samples/dist/echo-service.js]
          env: *settings
          volumeMounts: *mounts
          # No CPU limit: a throttled member misses heartbeats.
          resources: { requests: { cpu: '1', memory: 1Gi } }
          startupProbe: { httpGet: { path: /health, port: 9000 }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /health, port: 9000 }, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { path: /ready, port: 9000 }, periodSeconds: 2 }
      volumes:
        - { name: shared-memory, emptyDir: { medium: Memory, sizeLimit: 256Mi } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
