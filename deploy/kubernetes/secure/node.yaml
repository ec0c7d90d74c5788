- {op: test, path: /spec/template/spec/containers/0/args/5, value: --insecure}
- {op: replace, path: /spec/template/spec/containers/0/args/5, value: --client-tls}
- {op: add, path: /spec/template/spec/containers/0/args/6, value: --admin-tls}
- {op: add, path: /spec/template/spec/containers/0/args/7, value: --password-file=/secrets/password}
- {op: add, path: /spec/template/spec/containers/0/args/8, value: --admin-token-file=/secrets/token}
- {op: add, path: /spec/template/spec/containers/0/startupProbe/httpGet/scheme, value: HTTPS}
- {op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS}
- {op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS}

# With these, "kubectl exec POD -- raftmark ctl" needs no further flags.
- {op: add, path: /spec/template/metadata/annotations, value: {kubectl.kubernetes.io/default-container: raftmark}}
- {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: RAFTMARK_CACERT, value: /tls/ca.crt}}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: RAFTMARK_ADMIN_TOKEN_FILE, value: /secrets/token}

- op: replace
  path: /spec/template/spec/containers/0/volumeMounts
  value:
    - {name: own-tls, mountPath: /tls, readOnly: true}
    - {name: secrets, mountPath: /secrets, readOnly: true}
    - {name: data, mountPath: /data}
- {op: add, path: /spec/template/spec/volumes/-, value: {name: own-tls, emptyDir: {medium: Memory}}}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: secrets
    projected:
      defaultMode: 0440
      sources: [{secret: {name: raftmark-password}}, {secret: {name: raftmark-admin}}]

# The pods of a StatefulSet share one Secret, and a subPath mount would never see a renewal. So containers without a
# port copy this node's files from it: one before the node starts, and one after each change.
- op: add
  path: /spec/template/spec/initContainers
  value:
    - name: copy-certs
      image: raftmark
      imagePullPolicy: IfNotPresent
      args: [certs, export, $(ID), /tls, --dir=/all-tls]
      env: [{name: ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
      resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: tls, mountPath: /all-tls, readOnly: true}, {name: own-tls, mountPath: /tls}]
- op: add
  path: /spec/template/spec/containers/-
  value:
    name: watch-certs
    image: raftmark
    imagePullPolicy: IfNotPresent
    args: [certs, export, $(ID), /tls, --dir=/all-tls, --watch]
    env: [{name: ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
    resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: tls, mountPath: /all-tls, readOnly: true}, {name: own-tls, mountPath: /tls}]
