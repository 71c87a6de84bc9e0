apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A member must be reached before it can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "aeron.labels" . | nindent 4 }}
  ports:
    - { name: reply, port: {{ .Values.port }}, protocol: UDP }
    - { name: ingress, port: {{ add .Values.port 2 }}, protocol: UDP }
    - { name: health, port: {{ .Values.healthPort }} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "aeron.labels" . | nindent 6 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-pod
  labels: {{- include "aeron.labels" . | nindent 4 }}
data:
  pod.mjs: | {{- .Files.Get "files/pod.mjs" | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ .Release.Name | quote }}], verbs: [get] }
  - { apiGroups: [''], resources: [configmaps], resourceNames: [{{ .Release.Name }}-bootstrapped], verbs: [get] }
  # Kubernetes can't limit this verb to one name.
  - { apiGroups: [''], resources: [configmaps], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "aeron.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }} }
subjects:
  - { kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ .Release.Namespace | quote }} }
