# For clients and browsers: any node, or any gateway if clients are routed to the gateways.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Preserves client addresses for rate limits and the audit log.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include (ternary "holdfast.gatewaySelector" "holdfast.selector" (ne (include "holdfast.routesToGateways" .) "")) . | nindent 4 }}
  ports:
    - name: https
      port: {{ .Values.service.port }}
      targetPort: https
      {{- with .Values.service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
---
# Gives each node a DNS name even while it is not ready, because nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.nodes" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    - name: https
      port: 7443
      targetPort: https
    - name: peer
      port: 7444
      targetPort: peer
    - name: raft
      port: 7446
      targetPort: raft
{{- with include "holdfast.devicePorts" . | fromJsonArray }}
{{- $type := ($.Values.deviceService).type | default $.Values.service.type }}
---
# For syslog, SNMP, mail and MQTT. It always selects the nodes, because gateways have no device ports.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" $ }}-devices
  labels:
    {{- include "holdfast.labels" $ | nindent 4 }}
  {{- with ($.Values.deviceService).annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $type }}
  {{- if ne $type "ClusterIP" }}
  # Nodes identify a device by its source address.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "holdfast.selector" $ | nindent 4 }}
  ports:
    {{- toYaml . | nindent 4 }}
{{- end }}
