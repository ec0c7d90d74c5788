# The client and admin ports may be unauthenticated, so block traffic from other namespaces.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "raftmark.name" . }}
  labels: {{- include "raftmark.nodeLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "raftmark.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress: [{from: [{podSelector: {}}]}]
