# Three nodes, Redis, PostgreSQL, and nginx in front of them:
#
#   export HUBBUB_CLUSTER_KEY=$(head -c 32 /dev/urandom | base64)
#   docker compose -f deploy/docker-compose.yml up --build
#
# Then open http://localhost:8080/. For clients on other machines, give nginx a certificate (see
# deploy/nginx.conf), open the media ports, and set:
#
#   export PUBLIC_IP=203.0.113.7 HUBBUB_PUBLIC_URL=https://voice.example.org HUBBUB_ALLOW_GUESTS=false
#
# PUBLIC_IP is this machine's public address. The link that creates the owner account then appears in
# `docker compose -f deploy/docker-compose.yml logs node1`.

x-node: &node
  image: hubbub
  restart: unless-stopped
  depends_on: [redis, postgres] # optional at startup: voice works while they are unavailable
  # Longer than --drain-timeout: a stopped node drains first.
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: ["CMD", "/usr/local/bin/hubbub", "nodes"]
    interval: 10s
    timeout: 5s
    start_period: 10s

x-settings: &settings
  HUBBUB_LISTEN: 0.0.0.0:8080
  HUBBUB_ADMIN_LISTEN: 0.0.0.0:8081 # not published: only these containers reach it
  HUBBUB_MEDIA_WORKERS: "2"
  HUBBUB_CLUSTER_LISTEN: 0.0.0.0:7946
  # The same list on all nodes; each skips itself.
  HUBBUB_CLUSTER_JOIN: node1:7946,node2:7946,node3:7946
  HUBBUB_CLUSTER_KEY: ${HUBBUB_CLUSTER_KEY:?32 bytes in base64}
  HUBBUB_REDIS: redis://redis:6379
  # Only these containers reach it. Set a custom password before the first start, without characters that are special in URLs.
  HUBBUB_DATABASE: postgres://hubbub:${POSTGRES_PASSWORD:-hubbub}@postgres/hubbub
  # For files in messages: an S3 store that all nodes reach, as s3://KEY:SECRET@HOST/BUCKET. Without one, uploads are disabled.
  HUBBUB_FILES: ${HUBBUB_FILES:-}
  # Uploads are staged in temporary files, and only this volume is writable.
  TMPDIR: /data
  HUBBUB_API_KEY: ${HUBBUB_API_KEY:-}
  HUBBUB_PUBLIC_URL: ${HUBBUB_PUBLIC_URL:-}
  HUBBUB_ALLOW_GUESTS: ${HUBBUB_ALLOW_GUESTS:-true}
  HUBBUB_DRAIN_TIMEOUT: 60s
  # Only nginx. Add any proxy in front of it. Every host in this list can spoof client addresses.
  HUBBUB_TRUSTED_PROXIES: 172.28.77.10

services:
  # Media bypasses the proxy: each node publishes its own ports, one per media worker, with the same
  # numbers inside and outside. Without PUBLIC_IP, local browsers connect to 127.0.0.1, and Docker
  # forwards that to the container's address, on which the node listens only if HUBBUB_MEDIA_IP lists it.
  node1:
    <<: *node
    build: # the other nodes use this image
      context: ..
      dockerfile: deploy/Dockerfile
    environment:
      <<: *settings
      HUBBUB_NODE: node1
      HUBBUB_MEDIA_IP: ${PUBLIC_IP:-127.0.0.1,172.28.77.11}
      HUBBUB_MEDIA_PORT: "7880"
    ports: ["7880-7881:7880-7881/udp", "7880-7881:7880-7881/tcp"]
    networks: { default: { ipv4_address: 172.28.77.11 } }
  node2:
    <<: *node
    environment:
      <<: *settings
      HUBBUB_NODE: node2
      HUBBUB_MEDIA_IP: ${PUBLIC_IP:-127.0.0.1,172.28.77.12}
      HUBBUB_MEDIA_PORT: "7890"
    ports: ["7890-7891:7890-7891/udp", "7890-7891:7890-7891/tcp"]
    networks: { default: { ipv4_address: 172.28.77.12 } }
  node3:
    <<: *node
    environment:
      <<: *settings
      HUBBUB_NODE: node3
      HUBBUB_MEDIA_IP: ${PUBLIC_IP:-127.0.0.1,172.28.77.13}
      HUBBUB_MEDIA_PORT: "7900"
    ports: ["7900-7901:7900-7901/udp", "7900-7901:7900-7901/tcp"]
    networks: { default: { ipv4_address: 172.28.77.13 } }

  redis:
    image: redis:7-bookworm
    restart: unless-stopped
    # Queued whispers survive a restart.
    command: ["redis-server", "--appendonly", "yes", "--appendfsync", "everysec"]
    volumes: ["redis:/data"]
    networks: { default: { ipv4_address: 172.28.77.21 } }
    stop_grace_period: 15s
    user: redis # without capabilities, root could not read the data files after a restart
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  postgres:
    image: postgres:17-bookworm
    restart: unless-stopped
    environment:
      POSTGRES_USER: hubbub
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-hubbub}
      POSTGRES_INITDB_ARGS: --locale=C --encoding=UTF8 # keeps indexes valid across glibc upgrades
    volumes: ["postgres:/var/lib/postgresql/data"]
    networks: { default: { ipv4_address: 172.28.77.22 } }
    stop_grace_period: 30s
    security_opt: ["no-new-privileges:true"]

  nginx:
    image: nginx:1.28-bookworm
    restart: unless-stopped
    depends_on: [node1, node2, node3]
    # IPv4 only: Docker would forward all IPv6 clients from the gateway, and they would share its limits and bans.
    ports: ["0.0.0.0:8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
    # nginx resolves names at startup, and would fail while a node is down.
    networks: { default: { ipv4_address: 172.28.77.10 } } # as in HUBBUB_TRUSTED_PROXIES
    extra_hosts: ["node1:172.28.77.11", "node2:172.28.77.12", "node3:172.28.77.13"]

# Static addresses let nginx find a recreated node, and keep other containers from taking its address.
networks:
  default:
    ipam: { config: [{ subnet: 172.28.77.0/24 }] }

volumes:
  postgres:
  redis:
