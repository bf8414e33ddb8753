{{- if .Values.gateways.enabled }}
{{- $name := include "holdfast.gateways" . }}
# Clients connect to the gateways. They are stateless: each copies the state at startup and can be deleted at any time.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  # The autoscaler sets the replica count.
  selector:
    matchLabels:
      {{- include "holdfast.gatewaySelector" . | nindent 6 }}
  strategy:
    rollingUpdate:
      maxUnavailable: 0
  template:
    metadata:
      labels:
        {{- include "holdfast.gatewaySelector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "holdfast.name" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "holdfast.gatewaySelector" . | nindent 14 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10443
        runAsGroup: 10443
        fsGroup: 10443
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: holdfast
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve]
          env:
            {{- include "holdfast.env" . | trim | nindent 12 }}
            - name: HOLDFAST_SERVICES
              value: log,messaging,presence,ui
            - name: HOLDFAST_GATEWAY_CODE_FILE
              value: /run/secrets/gateway/gateway-code
          ports:
            - name: https
              containerPort: 7443
          # The initial sync of a large state takes minutes.
          startupProbe:
            httpGet:
              path: /healthz
              port: https
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet:
              path: /healthz
              port: https
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready only while connected to a node.
          readinessProbe:
            httpGet:
              path: /readyz
              port: https
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          resources:
            {{- toYaml .Values.gateways.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: code
              mountPath: /run/secrets/gateway
              readOnly: true
            {{- if include "holdfast.metricsSecret" . }}
            - name: secrets
              mountPath: /run/secrets/holdfast
              readOnly: true
            {{- end }}
            {{- if (.Values.tls).existingSecret }}
            - name: tls
              mountPath: /run/secrets/tls
              readOnly: true
            {{- end }}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: code
          secret:
            secretName: {{ required "gateways.existingSecret is missing: set it to a Secret with the code from `holdfast grant create gateway`" .Values.gateways.existingSecret }}
            defaultMode: 0440
            items:
              - key: gateway-code
                path: gateway-code
        {{- with (.Values.tls).existingSecret }}
        - name: tls
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            # A Secret that is not issued yet raises an alert instead of blocking the pod.
            optional: true
        {{- end }}
        {{- with include "holdfast.metricsSecret" . }}
        - name: secrets
          secret:
            secretName: {{ . }}
            defaultMode: 0440
            items:
              - key: metrics-token
                path: metrics-token
        {{- end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ $name }}
  minReplicas: {{ .Values.gateways.minReplicas }}
  maxReplicas: {{ .Values.gateways.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ .Values.gateways.cpuPercent }}
  behavior:
    # A new gateway must copy the state first, and clients of a removed one must reconnect.
    scaleDown:
      stabilizationWindowSeconds: 1800
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "holdfast.gatewaySelector" . | nindent 6 }}
{{- if .Values.networkPolicy.enabled }}
---
# Clients reach the gateways, which reach the nodes and cluster DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "holdfast.gatewaySelector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: https
          protocol: TCP
      {{- with .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  egress:
    - ports:
        - port: 7443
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
{{- end }}
{{- end }}
