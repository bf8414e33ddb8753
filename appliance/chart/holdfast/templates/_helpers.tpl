{{- define "holdfast.name" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "holdfast.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "holdfast.gateways" -}}
{{- printf "%s-gateways" (include "holdfast.name" .) -}}
{{- end -}}

{{/* Other pods than the nodes, which the nodes' own selector must not find. */}}
{{- define "holdfast.gatewaySelector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}-gateway
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "holdfast.labels" -}}
{{ include "holdfast.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end -}}

{{- define "holdfast.image" -}}
{{- printf "%s@%s" .Values.image.repository (required "image.digest is missing: set it to the digest printed by `npm run appliance:oci`" .Values.image.digest) -}}
{{- end -}}

{{/* Name of the headless Service: gives each pod a name that outlives it. */}}
{{- define "holdfast.nodes" -}}
{{- printf "%s-nodes" (include "holdfast.name" .) -}}
{{- end -}}

{{/* Name of the Secret with the metrics token; empty without one. */}}
{{- define "holdfast.metricsSecret" -}}
{{- if .Values.metrics.existingSecret -}}
{{- .Values.metrics.existingSecret -}}
{{- else if .Values.metrics.token -}}
{{- printf "%s-metrics" (include "holdfast.name" .) -}}
{{- end -}}
{{- end -}}

{{/* Names under which clients inside the cluster, and those of publicNames, reach the nodes. */}}
{{- define "holdfast.publicNames" -}}
{{- $name := include "holdfast.name" . -}}
{{- $service := list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) -}}
{{- /* The CA permits what the first node knows at its set-up: the names of all pods are below this one. */ -}}
{{- $service = append $service (printf "%s.%s.svc" (include "holdfast.nodes" .) .Release.Namespace) -}}
{{- concat .Values.publicNames $service | join "," -}}
{{- end -}}

{{/* The device ports that the settings open, as a JSON list. `port` is the Service's, `targetPort` the node's. */}}
{{- define "holdfast.devicePorts" -}}
{{- $ports := list -}}
{{- range $name, $protocols := dict "syslog" (list "UDP" "TCP") "snmp" (list "UDP") "smtp" (list "TCP") "mqtt" (list "TCP") -}}
{{- with get ($.Values.settings | default dict) (printf "%sPort" $name) | int -}}
{{- $target := . -}}
{{- $port := get (($.Values.deviceService).ports | default dict) $name | default $target | int -}}
{{- range $protocols -}}
{{- $ports = append $ports (dict "name" (printf "%s-%s" $name (lower .)) "protocol" . "port" $port "targetPort" $target) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* The stable name of the pod with the given name. */}}
{{- define "holdfast.address" -}}
{{- printf "%s.%s.%s.svc" .pod (include "holdfast.nodes" .root) .root.Release.Namespace -}}
{{- end -}}

{{- define "holdfast.clusterNodes" -}}
{{- $addresses := list -}}
{{- range until (int .Values.replicas) -}}
{{- $pod := printf "%s-%d" (include "holdfast.name" $) . -}}
{{- $addresses = append $addresses (include "holdfast.address" (dict "root" $ "pod" $pod)) -}}
{{- end -}}
{{- join "," $addresses -}}
{{- end -}}

{{/* Non-empty if the Service for clients selects the gateways. */}}
{{- define "holdfast.routesToGateways" -}}
{{- if and .Values.gateways.enabled (dig "routeClients" true .Values.gateways) }}true{{ end -}}
{{- end -}}

{{/* The variables that nodes and gateways share, as a YAML map. */}}
{{- define "holdfast.variables" -}}
HOLDFAST_DATA: /data/node
HOLDFAST_PUBLIC_NAMES: {{ include "holdfast.publicNames" . | quote }}
HOLDFAST_PUBLIC_PORT: {{ eq .Values.service.type "NodePort" | ternary .Values.service.nodePort nil | default .Values.service.port | int | quote }}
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
{{- end -}}

{{/* Those variables as a container's `env`, so that a pod keeps the settings of its revision. */}}
{{- define "holdfast.env" -}}
{{- range $name, $value := include "holdfast.variables" . | fromYaml }}
- name: {{ $name }}
  value: {{ $value | quote }}
{{- end }}
{{- end -}}
