apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hubbub
spec:
  serviceName: hubbub-gossip
  replicas: 3
  # A node is ready once it has joined another, so the first ones must start together. Updates still replace one pod
  # at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  template:
    spec:
      # Clients send media directly to the machine. The host ports also keep two pods off one machine.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      terminationGracePeriodSeconds: 75 # HUBBUB_DRAIN_TIMEOUT and the shutdown
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: hubbub
          image: hubbub
          args: [serve]
          envFrom:
            - configMapRef: { name: hubbub }
            - secretRef: { name: hubbub } # the overlay creates it
          env:
            - { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
            - { name: HUBBUB_NODE, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: HUBBUB_LISTEN, value: "$(HOST_IP):8080" }
            - { name: HUBBUB_MEDIA_IP, value: "$(HOST_IP)" }
            - { name: HUBBUB_CLUSTER_LISTEN, value: "$(HOST_IP):7946" }
            - { name: HUBBUB_CLUSTER_JOIN, value: "hubbub-gossip:7946" }
            # It has no authentication. The kubelet shares the pod's loopback interface.
            - { name: HUBBUB_ADMIN_LISTEN, value: "127.0.0.1:8081" }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: gossip-tcp, containerPort: 7946 }
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: link, containerPort: 7947, protocol: UDP }
            - { name: media-0-udp, containerPort: 7880, protocol: UDP }
            - { name: media-0-tcp, containerPort: 7880 }
            - { name: media-1-udp, containerPort: 7881, protocol: UDP }
            - { name: media-1-tcp, containerPort: 7881 }
          startupProbe: # a schema migration can take minutes
            httpGet: { host: 127.0.0.1, port: 8081, path: /healthz }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { host: 127.0.0.1, port: 8081, path: /healthz }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { host: 127.0.0.1, port: 8081, path: /readyz }
            periodSeconds: 2
            timeoutSeconds: 2
          resources: # no CPU limit: throttling is audible
            requests: { cpu: "1", memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp } # uploads are staged here for S3
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
