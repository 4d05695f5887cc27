{{- $meshPort := .Values.settings.FLAGS_MESH_PORT | default 7946 | int }}
{{- $env := dict "FLAGS_SEEDS" (printf "%s-peers:%d" .Release.Name $meshPort) "FLAGS_MULTICAST" "off" "FLAGS_WORKERS" 1 }}
{{- $_ := set $env "FLAGS_DRAIN_MS" (mul .Values.drainSeconds 1000) }}
{{- $_ := set $env "FLAGS_HAND_OVER_MS" (mul .Values.handOverSeconds 1000) }}
{{- $_ := set $env "FLAGS_MESH_KEY_FILE" "/keys/mesh-key" }}
{{- $_ := set $env "FLAGS_ADMIN_KEY_FILE" "/keys/admin-key" }}
{{- with .Values.trustProxy }}
{{- $_ := set $env "FLAGS_TRUST_PROXY" (join "," .) }}
{{- end }}
{{- if .Values.tlsSecret }}
{{- $_ := set $env "FLAGS_TLS_CERT" "/tls/tls.crt" }}
{{- $_ := set $env "FLAGS_TLS_KEY" "/tls/tls.key" }}
{{- end }}
{{- if .Values.prometheusSecret }}
{{- $_ := set $env "FLAGS_PROMETHEUS_HEADERS_FILE" "/prometheus/headers" }}
{{- end }}
{{- if .Values.authorityConfigMap }}
{{- $_ := set $env "NODE_EXTRA_CA_CERTS" "/authority/ca.crt" }}
{{- end }}
{{- /* Unlike `merge`, this keeps 0 and empty texts. */}}
{{- range $name, $value := .Values.settings }}
{{- $_ := set $env $name $value }}
{{- end }}
{{- if not (or $env.FLAGS_PUBLIC_URL (hasKey $env "FLAGS_BALANCER_URL")) }}
{{- $_ := set $env "FLAGS_BALANCER_URL" (printf "%s://%s:8080" (ternary "http" "https" (empty $env.FLAGS_TLS_CERT)) .Release.Name) }}
{{- end }}
{{- $stopMs := add ($env.FLAGS_DRAIN_MS | int) ($env.FLAGS_HAND_OVER_MS | int) }}
{{- $scheme := ternary ", scheme: HTTPS" "" ($env.FLAGS_TLS_CERT | empty | not) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "flags-mesh.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-peers
  # Nodes start independently. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "flags-mesh.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "flags-mesh.labels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- include "flags-mesh.texts" . | nindent 8 }}
      {{- end }}
    spec:
      # Otherwise a service with the name `flags` sets FLAGS_PORT=tcp://… in all pods.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add (div (add $stopMs 999) 1000) 10 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "flags-mesh.selector" $ | nindent 14 }}
        {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- include "flags-mesh.texts" . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: flags
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: FLAGS_ADVERTISE
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            {{- /* Helm reads numbers of a file as floating-point numbers, which toString writes like 1e+06. */}}
            {{- range $name, $value := $env }}
            - { name: {{ $name }}, value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }} }
            {{- end }}
          ports:
            - { name: http, containerPort: {{ .Values.settings.FLAGS_PORT | default 8080 | int }} }
            - { name: mesh, containerPort: {{ $meshPort }}, protocol: UDP }
            {{- with .Values.settings.FLAGS_FLAGD_PORT }}
            - { name: flagd, containerPort: {{ int . }} }
            {{- end }}
          # Reading a large database delays the start.
          startupProbe:
            httpGet: { path: /health/live, port: http{{ $scheme }} }
            periodSeconds: 1
            failureThreshold: 300
          readinessProbe:
            httpGet: { path: /health/ready, port: http{{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
          # Tolerates a minute of overload, because a restart would make it worse.
          livenessProbe:
            httpGet: { path: /health/live, port: http{{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: keys, mountPath: /keys, readOnly: true }
            {{- if .Values.tlsSecret }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
            {{- if .Values.prometheusSecret }}
            - { name: prometheus, mountPath: /prometheus, readOnly: true }
            {{- end }}
            {{- if .Values.authorityConfigMap }}
            - { name: authority, mountPath: /authority, readOnly: true }
            {{- end }}
            # For temporary files of SQLite.
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: keys
          secret: { secretName: {{ .Values.keysSecret | default (printf "%s-keys" .Release.Name) }}, defaultMode: 0440 }
        {{- with .Values.tlsSecret }}
        - name: tls
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.prometheusSecret }}
        - name: prometheus
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.authorityConfigMap }}
        - name: authority
          configMap: { name: {{ . }} }
        {{- end }}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage.size }} } }
