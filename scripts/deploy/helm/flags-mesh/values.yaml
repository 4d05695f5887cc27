# Number of nodes. 0 stops all of them. With three, writes with ?ack=majority succeed while one node fails or restarts.
replicas: 3

image:
  repository: flags-mesh
  # Default: appVersion of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Secret with `mesh-key` and `admin-key`. Default: RELEASE-keys. The chart does not create it, because each upgrade
# would generate new keys. The release notes and docs/guides/containers.md have the command.
keysSecret: ''

# Settings from `flags-mesh serve --help`, such as { FLAGS_RATE_LIMIT: 5000 }. They override those of the chart, for
# example FLAGS_WORKERS=1. `auto` would use all cores of the machine.
settings: {}

# Addresses and networks of the ingress controller or load balancer, such as [10.42.0.0/16]. The nodes read the address
# of the client from its X-Forwarded-For, see docs/reference/proxies.md.
trustProxy: []

# Secret with `tls.crt` and `tls.key`, for HTTPS.
tlsSecret: ''

# Secret with `headers`, such as `Authorization=Bearer TOKEN`, for the Prometheus in settings.FLAGS_PROMETHEUS_URL.
# See docs/guides/guard-a-release.md.
prometheusSecret: ''

# ConfigMap with `ca.crt`, a certificate authority that the nodes trust for requests to identity providers and webhooks.
# `kube-root-ca.crt` is that of the cluster.
authorityConfigMap: ''

storage:
  # For flags, history and the audit log, see docs/guides/operations.md.
  size: 1Gi
  # Default: the default class of the cluster.
  className: ''

resources:
  requests: { cpu: 100m, memory: 256Mi }
  limits: { memory: 512Mi }

# Time in which a terminating pod still answers requests, until all proxies have removed it.
drainSeconds: 5
# Maximum time after that in which another pod receives the last writes. Increase it for slow links between the nodes.
handOverSeconds: 20

networkPolicy:
  enabled: true
  # Peers that can reach the API, such as [{ podSelector: { matchLabels: { app: shop } } }]. Default: all. Only the
  # nodes can reach the UDP port of the mesh.
  clients: []

# Both require the Prometheus operator.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
  # Secret in this namespace with an API key from `flags-mesh keys create prometheus --role read`.
  keySecret: { name: flags-prometheus, key: api-key }
prometheusRule:
  enabled: false
  labels: {}

podAnnotations: {}
nodeSelector: {}
tolerations: []
