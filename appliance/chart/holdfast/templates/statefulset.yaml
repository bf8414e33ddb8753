apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "holdfast.name" . }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "holdfast.nodes" . }}
  # After a power cut all pods start at once, because none is ready without a quorum. Updates are still rolling.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Lets peers and clients reconnect before the next pod is updated.
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.labels" . | nindent 8 }}
      annotations:
        # The nodes read the token when they start.
        checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}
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
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if ne .Values.antiAffinity "none" }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "holdfast.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "holdfast.selector" . | nindent 20 }}
          {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10443
        runAsGroup: 10443
        fsGroup: 10443
        # Otherwise the kubelet would change the mode of every file at every start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: holdfast
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve]
          env:
            {{- include "holdfast.env" . | trim | nindent 12 }}
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: HOLDFAST_CLUSTER_ADDRESS
              value: {{ include "holdfast.address" (dict "root" . "pod" "$(POD_NAME)") }}
            - name: HOLDFAST_CLUSTER_NODES
              valueFrom:
                configMapKeyRef:
                  name: {{ include "holdfast.name" . }}
                  key: clusterNodes
            {{- if (.Values.setup).existingSecret }}
            - name: HOLDFAST_SETUP_FILE
              value: /run/secrets/setup/setup.json
            {{- end }}
          ports:
            - name: https
              containerPort: 7443
            - name: peer
              containerPort: 7444
            - name: raft
              containerPort: 7446
          # Migrations of a large database take minutes. These 2 probes check only the process, which must survive a loss of quorum.
          startupProbe:
            httpGet:
              path: /healthz
              port: https
              scheme: HTTPS
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /healthz
              port: https
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready while the node can take an alarm. After a start, it waits at most 1 minute for its cluster.
          readinessProbe:
            httpGet:
              path: /readyz/traffic
              port: https
              scheme: HTTPS
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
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
            {{- if .Values.backups.existingClaim }}
            - name: backups
              mountPath: /backups
            {{- end }}
            {{- if include "holdfast.metricsSecret" . }}
            - name: secrets
              mountPath: /run/secrets/holdfast
              readOnly: true
            {{- end }}
            {{- if (.Values.setup).existingSecret }}
            - name: setup
              mountPath: /run/secrets/setup
              readOnly: true
            {{- end }}
            {{- if (.Values.tls).existingSecret }}
            - name: tls
              mountPath: /run/secrets/tls
              readOnly: true
            {{- end }}
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        {{- with .Values.backups.existingClaim }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ . }}
        {{- end }}
        {{- with (.Values.setup).existingSecret }}
        - name: setup
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            # A member starts without it.
            optional: true
        {{- end }}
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
            defaultMode: 0400
            items:
              - key: metrics-token
                path: metrics-token
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "holdfast.selector" . | nindent 10 }}
      spec:
        accessModes: [{{ .Values.persistence.accessMode }}]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
