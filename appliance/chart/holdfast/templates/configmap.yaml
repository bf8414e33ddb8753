apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
data:
  HOLDFAST_DATA: /data/node
  HOLDFAST_PUBLIC_NAMES: {{ include "holdfast.publicNames" . | quote }}
  {{- if include "holdfast.metricsSecret" . }}
  HOLDFAST_METRICS_TOKEN_FILE: /run/secrets/holdfast/metrics-token
  {{- end }}
  {{- if (.Values.tls).existingSecret }}
  HOLDFAST_TLS_CERT_FILE: /run/secrets/tls/tls.crt
  HOLDFAST_TLS_KEY_FILE: /run/secrets/tls/tls.key
  {{- with .Values.tls.names }}
  HOLDFAST_TLS_NAMES: {{ join "," . | quote }}
  {{- end }}
  {{- end }}
  {{- if .Values.backups.existingClaim }}
  HOLDFAST_BACKUP_DIR: /backups
  {{- end }}
  {{- range $setting, $value := .Values.settings }}
  {{- /* Numbers of a values file are floating ones, which Helm writes with an exponent from a million on. */}}
  HOLDFAST_{{ $setting | snakecase | upper }}: {{ kindIs "float64" $value | ternary (printf "%.0f" $value) $value | quote }}
  {{- end }}
