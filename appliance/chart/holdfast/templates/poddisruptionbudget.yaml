{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
# Maintenance evicts 1 node at a time, to keep the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
{{- end }}
