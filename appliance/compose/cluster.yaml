# A 3-node cluster on one machine, for a trial or for updates without downtime. To survive a machine failure, run each
# node on its own machine; see docs/operating/containers.md.
# For unattended set-up, `.env` has the absolute path HOLDFAST_SETUP_FILE and HOLDFAST_CLUSTER_NODES.
x-setup: &setup "${HOLDFAST_SETUP_FILE:-/dev/null}:${HOLDFAST_SETUP_FILE:-/run/no-setup}:ro"
x-node: &node
  image: localhost/holdfast:${HOLDFAST_VERSION:-0.6.0}
  pull_policy: never
  restart: always
  read_only: true
  user: "10443:10443"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:size=64m,mode=1777"]
  ulimits:
    nofile: { soft: 21000, hard: 21000 }
  networks: [nodes]
  healthcheck:
    test: [CMD, holdfast, health]
    interval: 15s
    timeout: 10s
    retries: 3
    start_period: 120s
  stop_grace_period: 60s

services:
  holdfast-1:
    <<: *node
    hostname: holdfast-1
    ports: ["${HOLDFAST_HTTPS_PORT_1:-7443}:7443"]
    environment:
      HOLDFAST_CLUSTER_ADDRESS: holdfast-1
      HOLDFAST_PUBLIC_NAMES: holdfast-1,holdfast-2,holdfast-3,${HOLDFAST_PUBLIC_NAMES:-localhost}
      HOLDFAST_CLUSTER_NODES: "${HOLDFAST_CLUSTER_NODES:-}"
      HOLDFAST_SETUP_FILE: "${HOLDFAST_SETUP_FILE:-}"
    volumes: ["data-1:/data", *setup]
  holdfast-2:
    <<: *node
    hostname: holdfast-2
    ports: ["${HOLDFAST_HTTPS_PORT_2:-7453}:7443"]
    environment:
      HOLDFAST_CLUSTER_ADDRESS: holdfast-2
      HOLDFAST_PUBLIC_NAMES: holdfast-1,holdfast-2,holdfast-3,${HOLDFAST_PUBLIC_NAMES:-localhost}
      HOLDFAST_CLUSTER_NODES: "${HOLDFAST_CLUSTER_NODES:-}"
      HOLDFAST_SETUP_FILE: "${HOLDFAST_SETUP_FILE:-}"
    volumes: ["data-2:/data", *setup]
  holdfast-3:
    <<: *node
    hostname: holdfast-3
    ports: ["${HOLDFAST_HTTPS_PORT_3:-7463}:7443"]
    environment:
      HOLDFAST_CLUSTER_ADDRESS: holdfast-3
      HOLDFAST_PUBLIC_NAMES: holdfast-1,holdfast-2,holdfast-3,${HOLDFAST_PUBLIC_NAMES:-localhost}
      HOLDFAST_CLUSTER_NODES: "${HOLDFAST_CLUSTER_NODES:-}"
      HOLDFAST_SETUP_FILE: "${HOLDFAST_SETUP_FILE:-}"
    volumes: ["data-3:/data", *setup]

networks:
  nodes: {}

volumes:
  data-1:
    name: holdfast-data-1
  data-2:
    name: holdfast-data-2
  data-3:
    name: holdfast-data-3
