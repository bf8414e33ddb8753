# values.schema.json validates every value.

# 1, 3 or 5. Lowering it removes no member from the cluster; see docs/operating/kubernetes.md.
replicas: 1

setup:
  # An existing Secret whose key `setup.json` contains the file from `holdfast setup-file`. The pods then create the facility, join it
  # and replace lost members by themselves. Empty: a person sets up the first node and adds the others.
  existingSecret: ""

image:
  # The image's name in your registry or in each machine's image store. Nothing is pulled from the internet.
  repository: localhost/holdfast
  # sha256:…, as printed by `npm run appliance:oci`. A packaged chart already contains the digest of its image.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Node settings; see docs/reference/settings.md.
settings:
  logFormat: json
  # Clients outside Kubernetes cannot reach the pods' own names.
  failover: load-balancer
  # A pod keeps serving until its endpoint has been withdrawn. Raise it for a slow load balancer.
  shutdownDelayMs: 5000

# Host names and addresses that external clients use. They are added to the certificates.
publicNames: []

# The site certificate; see docs/operating/site-certificate.md.
tls:
  # An existing Secret of type kubernetes.io/tls, such as one from cert-manager. Changes need no restart.
  existingSecret: ""
  # The host names to serve it for. Default: its names that the facility's CA does not serve, which excludes publicNames.
  names: []

metrics:
  # An existing Secret whose key `metrics-token` contains the bearer token for /metrics.
  existingSecret: ""
  # Or the token itself, for which the chart creates a Secret.
  token: ""

service:
  type: ClusterIP
  port: 443
  # For type NodePort.
  nodePort: null
  annotations: {}

# The Service for syslog, SNMP, mail and MQTT. It exists when `settings` has syslogPort, snmpPort, smtpPort or mqttPort.
deviceService:
  # Empty: the same as service.type.
  type: ""
  # Service ports that differ from the settings, such as {syslog: 514, snmp: 162, smtp: 25, mqtt: 1883}.
  ports: {}
  annotations: {}

# Autoscaled pods that hold client connections. Clients then reach the gateways instead of the nodes.
gateways:
  enabled: false
  # False: the gateways run, but clients still reach the nodes. Use it while you turn gateways on or off.
  routeClients: true
  # An existing Secret whose key `gateway-code` contains the code from `holdfast grant create gateway`.
  existingSecret: ""
  minReplicas: 2
  maxReplicas: 10
  # The autoscaler's target CPU utilisation, as a percentage of the CPU request.
  cpuPercent: 70
  resources:
    requests:
      cpu: 500m
      memory: 512Mi
    limits:
      memory: 2Gi

persistence:
  # Empty: the cluster's default class. Its disks must honour flushes (fsync).
  storageClass: ""
  size: 10Gi
  accessMode: ReadWriteOnce

backups:
  # An existing ReadWriteMany claim for backups. Empty: backups stay on the data volume and are lost with it.
  existingClaim: ""

resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 2Gi

# required: at most 1 node per machine; preferred: spread the nodes if possible; none: no rule.
antiAffinity: required

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # NetworkPolicyPeers that may reach the HTTPS port. Empty: any source.
  clients: []
  # NetworkPolicyPeers that may reach the device ports. Empty: the same as clients.
  devices: []
  # Further NetworkPolicyEgressRules for the nodes, such as the receivers of outgoing webhooks.
  egress: []
  # The cluster's DNS, as NetworkPolicyPeers, and the port of its pods or of the node-local DNS cache.
  # This port may differ from the port of the DNS Service.
  dns:
    peers:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: kube-system
    port: 53

nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
