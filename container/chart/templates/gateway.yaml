{{- if .Values.gateway.enabled }}
{{- if not (or .Values.gateway.tlsSecretName .Values.gateway.proxies) }}
{{- fail "the gateway needs TLS: set gateway.tlsSecretName, or name the proxies that end TLS in gateway.proxies" }}
{{- end }}
{{- if not (or .Values.keys.secretName .Values.gateway.provider) }}
{{- fail "the gateway needs tokens: set keys.secretName or gateway.provider" }}
{{- end }}
{{- if and (ne .Values.gateway.serviceType "ClusterIP") (not .Values.gateway.tlsSecretName) }}
{{- fail "a Service that is reached from outside needs gateway.tlsSecretName, because it can hide who its clients are" }}
{{- end }}
# Unlike the headless Service, this one leads only to members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gateway
  labels: {{- include "aeron.labels" . | nindent 4 }}
spec:
  type: {{ .Values.gateway.serviceType }}
  selector: {{- include "aeron.labels" . | nindent 4 }}
  ports:
    - { name: gateway, port: {{ .Values.gateway.port }} }
{{- end }}
