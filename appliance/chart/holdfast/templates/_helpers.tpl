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
