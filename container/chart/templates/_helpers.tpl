{{- define "aeron.labels" -}}
app.kubernetes.io/name: aeron-cluster
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The name of a pod, followed by this, is its host name. */}}
{{- define "aeron.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "aeron.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}
