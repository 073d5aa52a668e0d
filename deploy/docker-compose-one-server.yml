# A public standalone server with automatic HTTPS:
#
#   export HUBBUB_DOMAIN=voice.example.org
#   docker compose -f deploy/docker-compose-one-server.yml up -d --build
#
# `docker compose -f deploy/docker-compose-one-server.yml logs` then shows the link that creates the owner account.

name: hubbub

services:
  hubbub:
    image: hubbub
    build: { context: .., dockerfile: deploy/Dockerfile }
    restart: unless-stopped
    environment:
      HUBBUB_DOMAIN: ${HUBBUB_DOMAIN:?such as voice.example.org}
      HUBBUB_LISTEN: ":443"
      HUBBUB_MEDIA_WORKERS: "2"
    ports: ["443:443", "80:80", "7880-7881:7880-7881/udp", "7880-7881:7880-7881/tcp"]
    # The image does not run as root. Docker sets this by default, but Podman may not.
    sysctls: { net.ipv4.ip_unprivileged_port_start: 0 }
    volumes: ["hubbub:/data"]

# Without IPv6 here, all IPv6 clients arrive from the gateway, and share its limits and bans. Before Docker 27, that
# also needs `ip6tables` in daemon.json, and the network does not start without a subnet.
networks:
  default:
    enable_ipv6: true
    ipam: { config: [{ subnet: "fd68:7562:6275:6200::/64" }] }

volumes:
  hubbub:
