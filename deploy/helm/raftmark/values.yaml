# The image built from raftmark's Dockerfile, as named in your registry.
image: raftmark

# The initial number of nodes. To resize a running cluster, follow docs/how-to/kubernetes.md.
replicas: 3

# Transport between nodes: tls (mTLS), quic or tcp. tls and quic need certificates in the Secret RELEASE-tls.
# tcp is plaintext and unauthenticated.
transport: tls

# TLS and authentication on the client and admin ports. It needs the transport tls or quic, and certificates with the
# pods' names. Helm creates the Secrets RELEASE-password and RELEASE-admin, unless they exist. With false, every pod in
# the namespace has full access. With null, a new release is secure, and an upgrade keeps the cluster's setting.
# helm template and Argo CD cannot read the cluster: set true or false there, and create the Secrets yourself.
secure: null

storage:
  size: 10Gi
  class: "" # empty: the default StorageClass

# Resources per pod. There is no CPU limit, because a throttled node misses heartbeats.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# GOMEMLIMIT, such as 700MiB. If it is empty, a node takes 90% of its memory limit, minus state_cache_bytes.
goMemoryLimit: ""

# Further node settings (docs/reference/node-settings.md), such as client.keys_max: 100
settings: {}

# Deploy idle pods as hosts for raftmark bench instead of a serving cluster.
benchmark: false
