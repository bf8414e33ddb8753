# Every value is described and checked by values.schema.json.

# 1, 3 or 5. Nodes after the first are taken into the cluster as docs/operating/kubernetes.md says.
replicas: 1

image:
  # Where the cluster's own registry, or each machine's image store, has it. Nothing is fetched from the internet.
  repository: localhost/holdfast
  # sha256:…, as `npm run appliance:oci` prints it. The packaged chart names the image it was packaged with.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Settings of the nodes by their names in docs/reference/settings.md.
settings:
  logFormat: json

# Host names and addresses by which clients reach the nodes from outside; they go into the certificates.
publicNames: []

metrics:
  # Name of a Secret of yours whose key `metrics-token` opens /metrics to Prometheus.
  existingSecret: ""
  # Or the token itself, for which the chart makes a Secret.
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

# Pods that hold the clients' connections, as many as these need. The nodes are then reached by nobody else.
gateways:
  enabled: false
  # Name of a Secret of yours whose key `gateway-code` is what `holdfast grant create gateway` printed.
  existingSecret: ""
  minReplicas: 2
  maxReplicas: 10
  # Of what they request: above it there are more of them.
  cpuPercent: 70
  resources:
    requests:
      cpu: 500m
      memory: 512Mi
    limits:
      memory: 2Gi

persistence:
  # Empty: the cluster's default class. It needs disks that keep what they say they have flushed.
  storageClass: ""
  size: 10Gi
  accessMode: ReadWriteOnce

backups:
  # A claim of yours that every node may write to (ReadWriteMany), for the backups. Empty: beside the data, which a lost disk
  # takes with it.
  existingClaim: ""

resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 2Gi

# required: never two nodes on one machine; preferred: better not; none.
antiAffinity: required

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # Who may reach the HTTPS port: NetworkPolicyPeers. Empty: everybody.
  clients: []
  # Who may reach the device ports: NetworkPolicyPeers. Empty: the same as clients.
  devices: []
  # Further NetworkPolicyEgressRules for the nodes, such as the receivers of outgoing webhooks.
  egress: []
  # Where the cluster's name service runs, as NetworkPolicyPeers, and the port of its pods or of the machines' own cache, which may be
  # another than that of its Service.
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
