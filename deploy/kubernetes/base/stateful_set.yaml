apiVersion: apps/v1
kind: StatefulSet
metadata: {name: raftmark}
spec:
  serviceName: raftmark
  replicas: 3
  ordinals: {start: 1} # a pod's ordinal is its node ID
  podManagementPolicy: Parallel # no node is ready without a quorum
  # With Parallel, a RollingUpdate deletes a pod even if another one is down. deploy/rollout replaces pods safely.
  # The null removes the defaulted rollingUpdate of an older StatefulSet, which the API server refuses with OnDelete.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  template:
    spec:
      containers: [{name: raftmark}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
