# A cluster of three nodes whose client and admin ports are open to the namespace. Install ../secure instead, which
# builds on it: see docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base, disruption_budget.yaml]
components: [../pod]
patches: [{path: service.yaml}, {path: node.yaml}]
labels:
  - pairs: {app.kubernetes.io/instance: raftmark}
    includeSelectors: true
