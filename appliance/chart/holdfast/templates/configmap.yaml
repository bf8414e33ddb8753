apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
data:
  # Outside the pod template, so that scaling restarts no pod.
  clusterNodes: {{ include "holdfast.clusterNodes" . | quote }}
