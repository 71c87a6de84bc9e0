{{- if .Values.networkPolicy.enabled }}
{{- $port := .Values.port }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "aeron.labels" . | nindent 6 }}
  # Members call backups and Java clients at any address, so what they send is not limited.
  # The probes of the kubelet always pass.
  policyTypes: [Ingress]
  ingress:
    # Members, standbys and backups also use ports that the system chooses.
    - ports: [{ protocol: UDP }]
      from:
        - podSelector:
            matchLabels: {{- include "aeron.labels" . | nindent 14 }}
        - podSelector: { matchLabels: { {{ .Release.Name }}-replica: 'true' } }
        {{- range .Values.networkPolicy.replicas }}
        - {{ toJson . }}
        {{- end }}
    - ports: [{ protocol: UDP, port: {{ $port }} }, { protocol: UDP, port: {{ add $port 2 }} }]
      from:
        - podSelector: { matchLabels: { {{ .Release.Name }}-client: 'true' } }
        {{- range .Values.networkPolicy.clients }}
        - {{ toJson . }}
        {{- end }}
    {{- if .Values.gateway.enabled }}
    - ports: [{ protocol: TCP, port: {{ .Values.gateway.port }} }]
      from:
        - podSelector: { matchLabels: { {{ .Release.Name }}-client: 'true' } }
        {{- range concat .Values.networkPolicy.clients .Values.networkPolicy.gateway }}
        - {{ toJson . }}
        {{- end }}
    {{- end }}
    - ports: [{ protocol: TCP, port: {{ .Values.healthPort }} }]
      from:
        - podSelector: { matchLabels: { {{ .Release.Name }}-monitor: 'true' } }
        {{- range .Values.networkPolicy.monitors }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
