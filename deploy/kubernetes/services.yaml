# HTTP and WebSockets, for an Ingress or a Gateway.
apiVersion: v1
kind: Service
metadata:
  name: hubbub
spec:
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Resolves to all pods, also to those that are still looking for a cluster to join.
apiVersion: v1
kind: Service
metadata:
  name: hubbub-gossip
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: gossip, port: 7946, targetPort: gossip-tcp }
