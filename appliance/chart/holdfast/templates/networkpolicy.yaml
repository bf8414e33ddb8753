{{- if .Values.networkPolicy.enabled }}
# Clients or gateways reach the HTTPS port, nodes reach each other and cluster DNS, and only networkPolicy.egress opens more.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: https
          protocol: TCP
      {{- $isDirect := not (include "holdfast.routesToGateways" .) }}
      {{- if or (not $isDirect) .Values.networkPolicy.clients }}
      from:
        {{- if .Values.gateways.enabled }}
        - podSelector:
            matchLabels:
              {{- include "holdfast.gatewaySelector" . | nindent 14 }}
        {{- end }}
        {{- if $isDirect }}
        {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
        {{- end }}
      {{- end }}
    - ports:
        - port: https
          protocol: TCP
        - port: peer
          protocol: TCP
        - port: raft
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              {{- include "holdfast.selector" . | nindent 14 }}
    {{- with include "holdfast.devicePorts" . | fromJsonArray }}
    - ports:
        {{- range . }}
        - port: {{ int .targetPort }}
          protocol: {{ .protocol }}
        {{- end }}
      {{- with $.Values.networkPolicy.devices | default $.Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  egress:
    - ports:
        - port: 7443
          protocol: TCP
        - port: 7444
          protocol: TCP
        - port: 7446
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              {{- include "holdfast.selector" . | nindent 14 }}
    - ports:
        - port: {{ .Values.networkPolicy.dns.port }}
          protocol: UDP
        - port: {{ .Values.networkPolicy.dns.port }}
          protocol: TCP
      to:
        {{- toYaml .Values.networkPolicy.dns.peers | nindent 8 }}
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
