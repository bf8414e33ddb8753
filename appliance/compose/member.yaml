# One cluster node per machine. Copy this file to each of 3 or 5 machines, and create `.env` beside it with the
# machine's name or address. See docs/operating/containers.md to create the cluster.
services:
  holdfast:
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
    # Lets the node resolve its own cluster address inside the container, without hairpin NAT.
    hostname: ${HOLDFAST_CLUSTER_ADDRESS:?set it to the name or address that the other machines use to reach this one}
    # Do not remap these ports: nodes connect to each other on the port numbers that they listen on.
    ports: ["7443:7443", "7444:7444", "7446:7446"]
    environment:
      HOLDFAST_CLUSTER_ADDRESS: ${HOLDFAST_CLUSTER_ADDRESS:?set it to the name or address that the other machines use to reach this one}
      # Comma-separated host names and addresses that clients use to reach this machine.
      HOLDFAST_PUBLIC_NAMES: ${HOLDFAST_PUBLIC_NAMES:-localhost}
      # The cluster addresses of all machines, in the same order everywhere.
      HOLDFAST_CLUSTER_NODES: "${HOLDFAST_CLUSTER_NODES:-}"
      HOLDFAST_SETUP_FILE: "${HOLDFAST_SETUP_FILE:-}"
    volumes:
      - data:/data
      # For unattended set-up, `.env` has the absolute path HOLDFAST_SETUP_FILE.
      - "${HOLDFAST_SETUP_FILE:-/dev/null}:${HOLDFAST_SETUP_FILE:-/run/no-setup}:ro"
    healthcheck:
      test: [CMD, holdfast, health]
      interval: 15s
      timeout: 10s
      retries: 3
      start_period: 120s
    stop_grace_period: 60s

volumes:
  data:
    name: holdfast-data
