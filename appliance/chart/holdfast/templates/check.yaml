{{- $first := printf "%s-0" (include "holdfast.name" .) }}
{{- /* Helm finds the ConfigMap only in an upgrade of a real installation, not when it merely renders the chart. */}}
{{- with .Values.backups.existingClaim }}
{{- if and (lookup "v1" "ConfigMap" $.Release.Namespace (include "holdfast.name" $)) (not (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace .)) }}
{{- fail (printf "backups.existingClaim is wrong: the namespace has no PersistentVolumeClaim named %s" .) }}
{{- end }}
{{- end }}
# The new image checks the settings and the set-up Secret. If it fails, Helm changes nothing.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "holdfast.name" . }}-check
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .Chart.Name }}-check
        app.kubernetes.io/instance: {{ .Release.Name }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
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
      securityContext:
        runAsNonRoot: true
        runAsUser: 10443
        runAsGroup: 10443
        fsGroup: 10443
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve, --check]
          env:
            {{- /* The chart's Secret with the metrics token does not exist before the installation. */}}
            {{- range $name, $value := omit (include "holdfast.variables" . | fromYaml) "HOLDFAST_METRICS_TOKEN_FILE" }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
            - name: HOLDFAST_CLUSTER_ADDRESS
              value: {{ include "holdfast.address" (dict "root" . "pod" $first) }}
            - name: HOLDFAST_CLUSTER_NODES
              value: {{ include "holdfast.clusterNodes" . | quote }}
            {{- if (.Values.setup).existingSecret }}
            - name: HOLDFAST_SETUP_FILE
              value: /run/secrets/setup/setup.json
            {{- end }}
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              {{- with dig "limits" "cpu" "" (.Values.resources | default dict) }}
              cpu: {{ . }}
              {{- end }}
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- with (.Values.setup).existingSecret }}
          volumeMounts:
            - name: setup
              mountPath: /run/secrets/setup
              readOnly: true
      volumes:
        - name: setup
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            # A missing Secret then fails with a message instead of a timeout.
            optional: true
          {{- end }}
