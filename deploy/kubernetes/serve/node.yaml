apiVersion: apps/v1
kind: StatefulSet
metadata: {name: raftmark}
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: raftmark
          env:
            - {name: ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
          args:
            - node
            - --id=$(ID)
            - --data-dir=/data/node
            - --transport=tls
            - --tls-dir=/tls
            - --insecure # the client and the admin port are open to the namespace
            - --peer=1=raftmark-1.raftmark:7101/raftmark-1.raftmark:7001/raftmark-1.raftmark:7201
            - --peer=2=raftmark-2.raftmark:7101/raftmark-2.raftmark:7001/raftmark-2.raftmark:7201
            - --peer=3=raftmark-3.raftmark:7101/raftmark-3.raftmark:7001/raftmark-3.raftmark:7201
            # Listen on all addresses: a pod starts before its DNS name resolves.
            - --set=peer_listen=0.0.0.0:7101
            - --set=client_listen=0.0.0.0:7001
            - --set=admin_listen=0.0.0.0:7201
          ports:
            - {name: client, containerPort: 7001}
            - {name: peer, containerPort: 7101}
            - {name: admin, containerPort: 7201}
          startupProbe: {httpGet: {path: /healthz, port: admin}, periodSeconds: 2, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /healthz, port: admin}, timeoutSeconds: 5}
          # Readiness only feeds the disruption budget, which must learn of a failed node at once.
          readinessProbe: {httpGet: {path: /readyz, port: admin}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 1}
          volumeMounts: [{name: tls, mountPath: /tls, readOnly: true}]
      volumes: [{name: tls, secret: {secretName: raftmark-tls, defaultMode: 0440}}]
