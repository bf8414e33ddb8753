apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
data:
  # Outside the pod template, so that scaling restarts no pod.
  clusterNodes: {{ include "holdfast.clusterNodes" . | quote }}
  # Only pods of chart 0.4.0 and older read the rest. They may restart during an upgrade, and refuse newer settings.
  {{- omit (include "holdfast.variables" . | fromYaml) "HOLDFAST_FAILOVER" "HOLDFAST_PUBLIC_PORT" "HOLDFAST_SHUTDOWN_DELAY_MS" | toYaml | nindent 2 }}
