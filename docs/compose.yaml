# A network of four validators for an application and its tests. Clients connect to
# ws://localhost:9000/ws, and services of this file to ws://posnet:9000/ws.
services:
  posnet:
    image: posnet/posnet:0.11.0
    entrypoint: [posnet]
    command: [up, -f, /manifests/quickstart.yaml, --host, 0.0.0.0, --allowed-hosts, posnet]
    environment: {POSNET_DIR: /data}
    ports: ["127.0.0.1:9000-9003:9000-9003"]
    volumes: ["../config/samples:/manifests:ro"]
    tmpfs: ["/data:uid=65532"] # the chain is deleted with the container
    healthcheck:
      test: [CMD, posnet, status]
      interval: 1s
      start_period: 30s
