apiVersion: apps/v1
kind: StatefulSet
metadata: {name: raftmark}
spec:
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  updateStrategy: {type: RollingUpdate} # these pods have no quorum to protect
