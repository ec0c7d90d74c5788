- {op: add, path: /spec/template/spec/containers/0/args/-, value: --cacert=/secrets/ca.crt}
- {op: add, path: /spec/template/spec/containers/0/args/-, value: --password-file=/secrets/password}
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value: {name: secrets, mountPath: /secrets, readOnly: true}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: secrets
    projected:
      defaultMode: 0440
      sources:
        - secret: {name: raftmark-password}
        - secret: {name: raftmark-tls, items: [{key: ca.crt, path: ca.crt}]}
