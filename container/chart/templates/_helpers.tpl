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

{{/* The options of the gateway: as variables of aeron-topics, and as JSON for `serve`. */}}
{{- define "aeron.gatewayEnv" -}}
{{- $address := printf "0.0.0.0:%d" (int .port) }}
{{- $options := dict "address" $address "proxies" .proxies "origins" .origins }}
{{- $variables := merge (dict "proxies" (join "," .proxies) "origins" (join "," .origins)) .provider }}
{{- if .tlsSecretName }}
{{- $_ := merge $variables (dict "cert" "/run/aeron-tls/tls.crt" "key" "/run/aeron-tls/tls.key") }}
{{- $_ := set $options "tls" (dict "certFile" $variables.cert "keyFile" $variables.key) }}
{{- end }}
{{- if .provider }}
{{- $_ := set $options "provider" .provider }}
{{- end }}
{{- if .revokedConfigMap }}
{{- $_ := set $variables "revoked_file" "/run/aeron-revoked/revoked.txt" }}
{{- $_ := set $options "revokedFile" $variables.revoked_file }}
{{- end -}}
- { name: MEMBER_GATEWAY, value: {{ toJson $options | quote }} }
- { name: AERON_TOPICS_GATEWAY, value: {{ quote $address }} }
{{- range $name, $value := $variables }}
{{- if $value }}
- { name: AERON_TOPICS_GATEWAY_{{ upper $name }}, value: {{ quote $value }} }
{{- end }}
{{- end }}
{{- end }}
