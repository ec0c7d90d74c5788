{{- $name := include "raftmark.name" . }}
{{- $secure := include "raftmark.secure" . }}
{{- if and $secure (or .Values.benchmark (eq .Values.transport "tcp")) }}
{{- fail "secure: true, want secure=false with transport tcp, and with benchmark, which creates its own secrets" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "raftmark.nodeLabels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1} # a pod's ordinal is its node ID
  podManagementPolicy: Parallel # no node is ready without a quorum
  selector:
    matchLabels: {{- include "raftmark.nodeLabels" . | nindent 6 }}
  {{- if .Values.benchmark }}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  updateStrategy: {type: RollingUpdate} # these pods have no quorum to protect
  {{- else }}
  # With Parallel, a RollingUpdate deletes a pod even if another one is down. deploy/rollout replaces pods safely.
  # The null removes the defaulted rollingUpdate of an older StatefulSet, which the API server refuses with OnDelete.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- include "raftmark.checkUpgrade" . }}
  {{- end }}
  template:
    metadata:
      labels: {{- include "raftmark.nodeLabels" . | nindent 8 }}
      {{- if $secure }}
      annotations: {kubectl.kubernetes.io/default-container: raftmark}
      {{- end }}
    spec:
      {{- include "raftmark.pod" . | nindent 6 }}
      {{- if .Values.benchmark }}
      containers:
        - {{- include "raftmark.container" . | nindent 10 }}
          {{- include "raftmark.waits" . | nindent 10 }}
      {{- else }}
      terminationGracePeriodSeconds: 15
      containers:
        - {{- include "raftmark.container" . | nindent 10 }}
          {{- include "raftmark.node" . | nindent 10 }}
      {{- if $secure }}
        - name: watch-certs
          args: [certs, export, $(ID), /tls, --dir=/all-tls, --watch]
          {{- include "raftmark.certs" . | nindent 10 }}
      initContainers:
        - name: copy-certs
          args: [certs, export, $(ID), /tls, --dir=/all-tls]
          {{- include "raftmark.certs" . | nindent 10 }}
      volumes:
        - {name: tls, secret: {secretName: {{ $name }}-tls, defaultMode: 0440}}
        - {name: own-tls, emptyDir: {medium: Memory}}
        - name: secrets
          projected:
            defaultMode: 0440
            sources: [{secret: {name: {{ $name }}-password}}, {secret: {name: {{ $name }}-admin}}]
      {{- else if ne .Values.transport "tcp" }}
      volumes: [{name: tls, secret: {secretName: {{ $name }}-tls, defaultMode: 0440}}]
      {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "raftmark.nodeLabels" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size }}}}
        {{- with .Values.storage.class }}
        storageClassName: {{ . }}
        {{- end }}
