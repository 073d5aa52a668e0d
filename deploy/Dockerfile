# A distroless image with the Hubbub binary. Build it from the repository root:
#
#   docker build -f deploy/Dockerfile -t hubbub .
#
# A public standalone server with automatic HTTPS. The volume stores accounts, rooms, messages, the
# certificate and the keys:
#
#   docker network create --ipv6 hubbub
#   docker run -d --name=hubbub --restart=unless-stopped -v hubbub:/data -e HUBBUB_DOMAIN=voice.example.org \
#     --network=hubbub --sysctl net.ipv4.ip_unprivileged_port_start=0 \
#     -e HUBBUB_LISTEN=:443 -e HUBBUB_MEDIA_WORKERS=2 -p 443:443 -p 80:80 -p 7880-7881:7880-7881/udp \
#     -p 7880-7881:7880-7881/tcp hubbub
#
# `docker logs hubbub` then shows the first invitation and the link that creates the owner account.
# `docker exec hubbub hubbub invite ROOM` creates more invitations.
#
# Without IPv6 on the network (Docker 27 or later), all IPv6 clients share the gateway's address. Podman needs the
# sysctl for ports 443 and 80. See docker-compose-one-server.yml for the same with Compose, and
# docker-compose-behind-proxy.yml for a TLS-terminating proxy on the host.

FROM node:22-bookworm-slim AS web
WORKDIR /src/web
# Manifests first, so that the dependency layer stays cached until they change.
COPY web/package.json web/package-lock.json ./
COPY web/app/package.json app/
COPY web/client/package.json client/
COPY web/e2e/package.json e2e/
# The tests' browsers are not needed here.
RUN PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD=1 npm ci
COPY web/ ./
RUN npm run build --workspace=app

FROM golang:1.26-bookworm AS server
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
COPY --from=web /src/web/dist/app web/dist/app
# The version names the commit, if the build context has a complete .git directory.
RUN git status >/dev/null 2>&1 || go env -w GOFLAGS=-buildvcs=false; \
    CGO_ENABLED=0 go build -trimpath -ldflags='-s -w' -o /hubbub ./cmd/hubbub && mkdir /data
RUN scripts/package-ptt /downloads "$(cat cmd/hubbub/version.txt)"
RUN mkdir /doc && cp LICENSE /doc && CGO_ENABLED=0 go run ./packaging/notices >/doc/THIRD-PARTY-NOTICES.txt

FROM gcr.io/distroless/static-debian12:nonroot
COPY --from=server /hubbub /usr/local/bin/hubbub
COPY --from=server /downloads /usr/local/share/hubbub/downloads
COPY --from=server /doc /usr/share/doc/hubbub
COPY --from=server --chown=nonroot:nonroot /data /data
ENV HUBBUB_DATA=/data
VOLUME /data
# 127.0.0.1 would be reachable only inside the container. On this address, the server refuses to start
# without an API key, a domain, a public URL or HUBBUB_ALLOW_GUESTS=true.
ENV HUBBUB_LISTEN=0.0.0.0:8080
# HTTP and WebSockets; the admin address; gossip (TCP and UDP) and node links (UDP). Media ports start at
# 7880 and are published per node.
EXPOSE 8080/tcp 8081/tcp 7946/tcp 7946/udp 7947/udp
# PID 1 is the server itself: it gets SIGTERM, and drains.
ENTRYPOINT ["/usr/local/bin/hubbub"]
CMD ["serve"]
