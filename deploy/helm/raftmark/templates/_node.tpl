{{- define "raftmark.node" -}}
{{- $name := include "raftmark.name" . -}}
{{- $secure := include "raftmark.secure" . -}}
{{- $scheme := "" -}}
{{- if $secure }}{{ $scheme = ", scheme: HTTPS" }}{{ end -}}
env:
  - {name: ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
  {{- with .Values.goMemoryLimit }}
  - {name: GOMEMLIMIT, value: {{ quote . }}}
  {{- end }}
  - {name: TMPDIR, value: /data}
  {{- if $secure }}
  - {name: RAFTMARK_CACERT, value: /tls/ca.crt}
  - {name: RAFTMARK_ADMIN_TOKEN_FILE, value: /secrets/token}
  {{- end }}
args:
  - node
  - --id=$(ID)
  - --data-dir=/data/node
  - --transport={{ .Values.transport }}
  {{- if ne .Values.transport "tcp" }}
  - --tls-dir=/tls
  {{- end }}
  {{- if $secure }}
  - --client-tls
  - --admin-tls
  - --password-file=/secrets/password
  - --admin-token-file=/secrets/token
  {{- else }}
  - --insecure # the client and the admin port are open to the namespace
  {{- end }}
  {{- range $id := untilStep 1 (int (add1 .Values.replicas)) 1 }}
  {{- $host := printf "%s-%d.%s" $name $id $name }}
  - --peer={{ $id }}={{ $host }}:7101/{{ $host }}:7001/{{ $host }}:7201
  {{- end }}
  # Listen on all addresses: a pod starts before its DNS name resolves.
  - --set=peer_listen=0.0.0.0:7101
  - --set=client_listen=0.0.0.0:7001
  - --set=admin_listen=0.0.0.0:7201
  {{- range $key, $value := .Values.settings }}
  {{- /* As JSON, since %v writes a million as 1e+06. */}}
  - {{ printf "--set=%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
  {{- end }}
ports:
  - {name: client, containerPort: 7001}
  - {name: peer, containerPort: 7101}
  - {name: admin, containerPort: 7201}
startupProbe: {httpGet: {path: /healthz, port: admin{{ $scheme }} }, periodSeconds: 2, failureThreshold: 300}
livenessProbe: {httpGet: {path: /healthz, port: admin{{ $scheme }} }, timeoutSeconds: 5}
# Readiness only feeds the disruption budget, which must learn of a failed node at once.
readinessProbe:
  {httpGet: {path: /readyz, port: admin{{ $scheme }} }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 1}
volumeMounts:
  {{- if $secure }}
  - {name: own-tls, mountPath: /tls, readOnly: true}
  - {name: secrets, mountPath: /secrets, readOnly: true}
  {{- else if ne .Values.transport "tcp" }}
  - {name: tls, mountPath: /tls, readOnly: true}
  {{- end }}
  - {name: data, mountPath: /data}
{{- end }}

{{/*
The pods of a StatefulSet share one Secret, and a subPath mount would never see a renewal. So containers without a port
copy this node's files from it: one before the node starts, and one after each change.
*/}}
{{- define "raftmark.certs" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: IfNotPresent
env: [{name: ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
volumeMounts: [{name: tls, mountPath: /all-tls, readOnly: true}, {name: own-tls, mountPath: /tls}]
{{- end }}
