# For clients. Selects ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "flags-mesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: api
spec:
  selector: {{- include "flags-mesh.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
    {{- with .Values.settings.FLAGS_FLAGD_PORT }}
    - { name: flagd, port: {{ int . }}, targetPort: flagd }
    {{- end }}
---
# For the nodes, which find each other by its name before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "flags-mesh.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "flags-mesh.selector" . | nindent 4 }}
  ports:
    - { name: mesh, port: {{ .Values.settings.FLAGS_MESH_PORT | default 7946 | int }}, targetPort: mesh, protocol: UDP }
    # With strict mTLS, Istio only lets pods call each other on listed ports.
    - { name: tcp-transfers, port: {{ .Values.settings.FLAGS_PORT | default 8080 | int }}, targetPort: http }
