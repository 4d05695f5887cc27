---
# Source: flags-mesh/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: flags
  labels:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
    app.kubernetes.io/version: "0.6.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: flags-mesh
      app.kubernetes.io/instance: flags
  # Allows all egress, for webhooks and trace collectors.
  policyTypes: [Ingress]
  ingress:
    # Nodes exchange large messages over HTTP.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: flags-mesh
              app.kubernetes.io/instance: flags
      ports:
        - { port: mesh, protocol: UDP }
        - { port: http, protocol: TCP }
    - ports:
        - { port: http, protocol: TCP }
---
# Source: flags-mesh/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: flags
  labels:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
    app.kubernetes.io/version: "0.6.0"
spec:
  maxUnavailable: 1
  # Otherwise pods that are not ready block the drain of their machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: flags-mesh
      app.kubernetes.io/instance: flags
---
# Source: flags-mesh/templates/services.yaml
# For clients. Selects ready pods.
apiVersion: v1
kind: Service
metadata:
  name: flags
  labels:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/component: api
spec:
  selector:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
  ports:
    - { name: http, port: 8080, targetPort: http }
---
# Source: flags-mesh/templates/services.yaml
# For the nodes, which find each other by its name before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: flags-peers
  labels:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
    app.kubernetes.io/version: "0.6.0"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
  ports:
    - { name: mesh, port: 7946, targetPort: mesh, protocol: UDP }
    # With strict mTLS, Istio only lets pods call each other on listed ports.
    - { name: tcp-transfers, port: 8080, targetPort: http }
---
# Source: flags-mesh/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flags
  labels:
    app.kubernetes.io/name: flags-mesh
    app.kubernetes.io/instance: flags
    app.kubernetes.io/version: "0.6.0"
spec:
  replicas: 3
  serviceName: flags-peers
  # Nodes start independently. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: flags-mesh
      app.kubernetes.io/instance: flags
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flags-mesh
        app.kubernetes.io/instance: flags
        app.kubernetes.io/version: "0.6.0"
    spec:
      # Otherwise a service with the name `flags` sets FLAGS_PORT=tcp://… in all pods.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flags-mesh
              app.kubernetes.io/instance: flags
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flags-mesh
              app.kubernetes.io/instance: flags
      containers:
        - name: flags
          image: "flags-mesh:0.6.0"
          imagePullPolicy: IfNotPresent
          env:
            - name: FLAGS_ADVERTISE
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: FLAGS_ADMIN_KEY_FILE, value: "/keys/admin-key" }
            - { name: FLAGS_BALANCER_URL, value: "http://flags:8080" }
            - { name: FLAGS_DRAIN_MS, value: "5000" }
            - { name: FLAGS_HAND_OVER_MS, value: "20000" }
            - { name: FLAGS_MESH_KEY_FILE, value: "/keys/mesh-key" }
            - { name: FLAGS_MULTICAST, value: "off" }
            - { name: FLAGS_SEEDS, value: "flags-peers:7946" }
            - { name: FLAGS_WORKERS, value: "1" }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: mesh, containerPort: 7946, protocol: UDP }
          # Reading a large database delays the start.
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 1
            failureThreshold: 300
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
          # Tolerates a minute of overload, because a restart would make it worse.
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: keys, mountPath: /keys, readOnly: true }
            # For temporary files of SQLite.
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: keys
          secret: { secretName: flags-keys, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
