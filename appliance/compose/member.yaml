# One node of a cluster, on a machine of its own: the same file on each of three or five machines. Beside it a file `.env` with the
# name or address of the machine; docs/operating/containers.md says how they become a cluster.
services:
  holdfast:
    image: localhost/holdfast:${HOLDFAST_VERSION:-0.3.0}
    pull_policy: never
    restart: always
    read_only: true
    user: "10443:10443"
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    tmpfs: ["/tmp:size=64m,mode=1777"]
    ulimits:
      nofile: { soft: 21000, hard: 21000 }
    # The node finds itself by the name that the others call it, without a way out of the container and back.
    hostname: ${HOLDFAST_CLUSTER_ADDRESS:?give the name or address at which the other machines reach this one}
    # Nodes call each other at the ports they have themselves: give no other numbers here.
    ports: ["7443:7443", "7444:7444", "7446:7446"]
    environment:
      HOLDFAST_CLUSTER_ADDRESS: ${HOLDFAST_CLUSTER_ADDRESS:?give the name or address at which the other machines reach this one}
      # Names and addresses by which clients reach this machine, with commas between them.
      HOLDFAST_PUBLIC_NAMES: ${HOLDFAST_PUBLIC_NAMES:-localhost}
    volumes:
      - data:/data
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
