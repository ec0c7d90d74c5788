# The load generator of ../load, for the cluster in ../secure. It gets the CA certificate and the password, and no key.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../load]
patches: [{path: job.yaml, target: {kind: Job}}]
