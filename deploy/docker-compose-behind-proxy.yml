# A standalone server behind a proxy on the host, which terminates TLS and forwards to 127.0.0.1:8080 (see
# deploy/nginx-one-server.conf):
#
#   export HUBBUB_PUBLIC_URL=https://voice.example.org
#   docker compose -f deploy/docker-compose-behind-proxy.yml up -d --build
#
# `docker compose -f deploy/docker-compose-behind-proxy.yml logs` then shows the link that creates the owner account.

name: hubbub

services:
  hubbub:
    image: hubbub
    build: { context: .., dockerfile: deploy/Dockerfile }
    restart: unless-stopped
    environment:
      HUBBUB_PUBLIC_URL: ${HUBBUB_PUBLIC_URL:?such as https://voice.example.org}
      HUBBUB_TRUSTED_PROXIES: 172.28.78.1
      HUBBUB_MEDIA_WORKERS: "2"
    # Keep 8080 on loopback: any client that reaches it through the gateway can spoof its address.
    ports: ["127.0.0.1:8080:8080", "7880-7881:7880-7881/udp", "7880-7881:7880-7881/tcp"]
    volumes: ["hubbub:/data"]

# The proxy's connections come from the gateway. If HUBBUB_TRUSTED_PROXIES names another address, all users share the
# limits and bans of one.
networks:
  default:
    ipam: { config: [{ subnet: 172.28.78.0/24, gateway: 172.28.78.1 }] }

volumes:
  hubbub:
