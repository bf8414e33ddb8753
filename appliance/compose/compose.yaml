# One node in a container. See docs/operating/containers.md to load the image and set up the node.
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
    ports:
      - "${HOLDFAST_HTTPS_PORT:-443}:7443"
    environment:
      # Comma-separated host names and addresses that clients use to reach this machine.
      HOLDFAST_PUBLIC_NAMES: ${HOLDFAST_PUBLIC_NAMES:-localhost}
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
