# One node drains at a time, so that its clients have somewhere to go.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hubbub
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: hubbub }
