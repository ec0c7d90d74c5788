# The client and admin ports may be unauthenticated, so block traffic from other namespaces.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: raftmark}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: raftmark}}
  policyTypes: [Ingress]
  ingress: [{from: [{podSelector: {}}]}]
