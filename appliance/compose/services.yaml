# One node with a container for each service, and 2 gateways. Clients reach only the gateways, through HAProxy on the
# host with haproxy.cfg from this folder. See docs/operating/container-services.md.
x-process: &process
  image: localhost/holdfast:${HOLDFAST_VERSION:-0.6.0}
  pull_policy: never
  restart: always
  read_only: true
  user: "10443:10443"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:size=64m,mode=1777"]
  healthcheck:
    test: [CMD, holdfast, health]
    interval: 15s
    timeout: 10s
    retries: 3
    start_period: 120s
  stop_grace_period: 60s

# A service shares the node's data volume and has no network. Requests reach it through a socket in the data folder.
x-service: &service
  <<: *process
  network_mode: none
  volumes: [data:/data]

x-gateway: &gateway
  <<: *process
  ulimits:
    nofile: { soft: 21000, hard: 21000 }
  secrets: [gateway-code]
  environment:
    HOLDFAST_SERVICES: log,messaging,presence
    HOLDFAST_GATEWAY_CODE_FILE: /run/secrets/gateway-code
    # Comma-separated host names and addresses that clients use to reach this machine.
    HOLDFAST_PUBLIC_NAMES: ${HOLDFAST_PUBLIC_NAMES:-localhost}
    # HAProxy, which passes on the clients' addresses.
    HOLDFAST_TRUSTED_PROXIES: 10.243.10.1

services:
  log:
    <<: *process
    hostname: log
    networks: [node]
    volumes: [data:/data]
    environment:
      HOLDFAST_SERVICES: log
      HOLDFAST_CLUSTER_ADDRESS: log
      HOLDFAST_PUBLIC_NAMES: ${HOLDFAST_PUBLIC_NAMES:-localhost}
      HOLDFAST_PUBLIC_PORT: "443"
  auth:
    <<: *service
    environment: { HOLDFAST_SERVICES: auth }
  identity:
    <<: *service
    environment: { HOLDFAST_SERVICES: identity }
  messaging:
    <<: *service
    environment: { HOLDFAST_SERVICES: messaging }
  channels:
    <<: *service
    environment: { HOLDFAST_SERVICES: channels }
  files:
    <<: *service
    environment: { HOLDFAST_SERVICES: files }
  presence:
    <<: *service
    environment: { HOLDFAST_SERVICES: presence }
  audit:
    <<: *service
    environment: { HOLDFAST_SERVICES: audit }
  devices:
    <<: *service
    environment: { HOLDFAST_SERVICES: devices }
  ui:
    <<: *service
    environment: { HOLDFAST_SERVICES: ui }
  # Announces the facility on the host's networks, and serves nothing else there.
  discovery:
    <<: *service
    network_mode: host
    environment:
      HOLDFAST_SERVICES: discovery
      HOLDFAST_HOST: 127.0.0.1
      HOLDFAST_PUBLIC_PORT: "443"

  gateway-1:
    <<: *gateway
    hostname: gateway-1
    networks:
      clients: { ipv4_address: 10.243.10.11 }
      node: {}
    volumes: ["gateway-1:/data"]
  gateway-2:
    <<: *gateway
    hostname: gateway-2
    networks:
      clients: { ipv4_address: 10.243.10.12 }
      node: {}
    volumes: ["gateway-2:/data"]

networks:
  # Connects HAProxy on the host to the gateways. No other traffic enters or leaves.
  clients:
    internal: true
    ipam: { config: [{ subnet: 10.243.10.0/24, gateway: 10.243.10.1 }] }
  # Connects the gateways to the node. No traffic leaves.
  node:
    internal: true
    ipam: { config: [{ subnet: 10.243.11.0/24 }] }

secrets:
  gateway-code:
    file: ./gateway-code

volumes:
  data:
    name: holdfast-data
  gateway-1:
    name: holdfast-gateway-1
  gateway-2:
    name: holdfast-gateway-2
