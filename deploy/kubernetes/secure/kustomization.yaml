# The cluster of ../serve, with a password, an admin token and TLS on all ports: see docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../serve]
patches: [{path: node.yaml, target: {kind: StatefulSet}}]
