{{- if and (not .Values.keys.secretName) (not .Values.keys.insecure) }}
{{- fail "the members need keys: set keys.secretName, or keys.insecure=true on a network that you trust" }}
{{- end }}
{{- if hasKey (.Values.resources.limits | default dict) "memory" }}
{{- fail "set memory.limitMiB instead of resources.limits.memory, so that the heap matches the limit" }}
{{- end }}
{{- $memory := .Values.memory }}
{{- $gatewayMiB := .Values.gateway.enabled | ternary $memory.gatewayMiB 0 }}
{{- $heapMiB := sub $memory.limitMiB (add $memory.sharedMiB $memory.otherMiB $gatewayMiB) }}
{{- if lt $heapMiB 256 }}
{{- fail (printf "memory.limitMiB must exceed the sum of memory.sharedMiB, memory.otherMiB and, with a gateway, memory.gatewayMiB by at least 256: heapMiB=%d" $heapMiB) }}
{{- end }}
{{- $limit := dict "memory" (printf "%dMi" (int $memory.limitMiB)) }}
{{- $resources := merge (deepCopy .Values.resources) (dict "limits" $limit "requests" $limit) }}
{{- $host := printf "$(POD_NAME).%s" (include "aeron.domain" .) }}
{{- $endpoints := list }}
{{- range list 2 3 4 5 1 }}
{{- $endpoints = append $endpoints (printf "%s:%d" $host (add $.Values.port .)) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}
  # The template below must not depend on this number, or each change of it would restart all members.
  replicas: {{ .Values.replicas }}
  # After an outage, one member alone never becomes ready. Updates still go one by one.
  podManagementPolicy: Parallel
  minReadySeconds: 2
  selector:
    matchLabels: {{- include "aeron.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "aeron.labels" . | nindent 8 }}
      annotations:
        checksum/pod: {{ .Files.Get "files/pod.mjs" | sha256sum | quote }}
        {{- if .Values.scrape }}
        prometheus.io/scrape: 'true'
        prometheus.io/port: {{ .Values.healthPort | quote }}
        {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}
      # Otherwise each service whose name begins with "aeron" adds AERON_* variables.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationSeconds }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      {{- with .Values.spreadBy }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ . }}
              labelSelector:
                matchLabels: {{- include "aeron.labels" $ | nindent 18 }}
      {{- end }}
      {{- if .Values.keys.secretName }}
      # All pods have the same volumes. So only this container sees the private keys of all, and it passes one on.
      initContainers:
        - name: own-key
          image: {{ .Values.image | quote }}
          command:
            - node
            - -e
            - "fs.writeFileSync('/run/aeron-key/own.key', fs.readFileSync(process.argv[1]), { mode: 0o600 })"
          args: [/run/aeron-keys/$(POD_INDEX).key]
          env:
            - name: POD_INDEX
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
          resources: {{ toJson $resources }}
          securityContext: {{- include "aeron.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: keys, mountPath: /run/aeron-keys, readOnly: true }
            - { name: own-key, mountPath: /run/aeron-key }
      {{- end }}
      containers:
        - name: member
          image: {{ .Values.image | quote }}
          command: [node, /run/aeron-pod/pod.mjs]
          args: {{ toJson .Values.command }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_INDEX
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - { name: MEMBER_SELF, value: '{{ $host }}:{{ .Values.port }}' }
            - { name: MEMBER_DIRECTORY, value: /var/lib/aeron-cluster/member }
            - { name: MEMBER_HEALTH, value: '0.0.0.0:{{ .Values.healthPort }}' }
            # The same for `aeron-cluster node`. Only the initial member keeps this id.
            - { name: AERON_CLUSTER_MEMBERS, value: '0,{{ join "," $endpoints }}' }
            - { name: AERON_CLUSTER_DIR, value: $(MEMBER_DIRECTORY)/cluster }
            - { name: AERON_ARCHIVE_DIR, value: $(MEMBER_DIRECTORY)/archive }
            {{- if .Values.keys.secretName }}
            - { name: AERON_SECURITY_KEY_FILE, value: /run/aeron-key/own.key }
            - { name: AERON_SECURITY_PEERS_FILE, value: /run/aeron-peers/peers.txt }
            - { name: AERON_SECURITY_REQUIRED, value: 'true' }
            {{- else }}
            - { name: AERON_SECURITY_TRUST_NETWORK, value: 'true' }
            {{- end }}
            {{- if not (or .Values.keys.secretName (hasKey .Values.env "AERON_CLUSTER_AUTHORISATION_SERVICE_SUPPLIER")) }}
            # Without keys, nothing else lets a new pod add its member.
            - { name: AERON_CLUSTER_AUTHORISATION_SERVICE_SUPPLIER, value: ALLOW_ALL }
            {{- end }}
            {{- if .Values.gateway.enabled }}
            {{- include "aeron.gatewayEnv" .Values.gateway | nindent 12 }}
            {{- end }}
            # Of two equal options, the later one counts.
            - { name: NODE_OPTIONS, value: {{ printf "--max-old-space-size=%d %s" $heapMiB (.Values.env.NODE_OPTIONS | default "") | trim | quote }} }
            {{- range $name, $value := omit .Values.env "NODE_OPTIONS" }}
            - { name: {{ $name }}, value: {{ (kindIs "string" $value) | ternary $value (toJson $value) | quote }} }
            {{- end }}
          ports:
            {{- if .Values.gateway.enabled }}
            - { name: gateway, containerPort: {{ .Values.gateway.port }} }
            {{- end }}
            - { name: health, containerPort: {{ .Values.healthPort }} }
          resources: {{ toJson $resources }}
          securityContext: {{- include "aeron.containerSecurity" . | nindent 12 }}
          startupProbe:
            httpGet: { path: /health, port: health }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          livenessProbe:
            httpGet: { path: /health, port: health }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /ready, port: health }
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /var/lib/aeron-cluster }
            - { name: shared-memory, mountPath: /dev/shm }
            - { name: pod, mountPath: /run/aeron-pod, readOnly: true }
            {{- if .Values.keys.secretName }}
            - { name: own-key, mountPath: /run/aeron-key, readOnly: true }
            - { name: peers, mountPath: /run/aeron-peers, readOnly: true }
            {{- end }}
            {{- if and .Values.gateway.enabled .Values.gateway.tlsSecretName }}
            - { name: tls, mountPath: /run/aeron-tls, readOnly: true }
            {{- end }}
            {{- if and .Values.gateway.enabled .Values.gateway.revokedConfigMap }}
            - { name: revoked, mountPath: /run/aeron-revoked, readOnly: true }
            {{- end }}
            - { name: temporary, mountPath: /tmp }
      volumes:
        - { name: shared-memory, emptyDir: { medium: Memory, sizeLimit: {{ int $memory.sharedMiB }}Mi } }
        - { name: temporary, emptyDir: { sizeLimit: 256Mi } }
        - { name: pod, configMap: { name: {{ .Release.Name }}-pod } }
        {{- with .Values.keys.secretName }}
        # The mode is 0400.
        - { name: keys, secret: { secretName: {{ . | quote }}, defaultMode: 256 } }
        - { name: own-key, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        # The member reads this file again and again, so a revocation needs no restart.
        - { name: peers, secret: { secretName: {{ . | quote }}, defaultMode: 256, items: [{ key: peers.txt, path: peers.txt }] } }
        {{- end }}
        {{- if and .Values.gateway.enabled .Values.gateway.tlsSecretName }}
        - { name: tls, secret: { secretName: {{ .Values.gateway.tlsSecretName | quote }}, defaultMode: 256 } }
        {{- end }}
        {{- if and .Values.gateway.enabled .Values.gateway.revokedConfigMap }}
        - { name: revoked, configMap: { name: {{ .Values.gateway.revokedConfigMap | quote }} } }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage.size }} } }
