{{- if not .Values.benchmark }}
{{- $name := include "raftmark.name" . }}
{{- $secure := include "raftmark.secure" . }}
{{- $targets := list }}
{{- range $id := untilStep 1 (int (add1 .Values.replicas)) 1 }}
{{- $targets = append $targets (printf "%s-%d.%s:7001" $name $id $name) }}
{{- end }}
# helm test: a closed-loop load that reads back every write. A busy host does not fail it.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-client
  annotations: {helm.sh/hook: test, helm.sh/hook-delete-policy: before-hook-creation}
  labels:
    {{- include "raftmark.labels" . | nindent 4 }}
    app.kubernetes.io/component: client
spec:
  {{- include "raftmark.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - {{- include "raftmark.container" . | nindent 6 }}
      args: [load, "--targets={{ join "," $targets }}", --connect-timeout=2m, --closed, --clients=4, --duration=20s,
        --verify{{ if $secure }}, --cacert=/secrets/ca.crt, --password-file=/secrets/password{{ end }}]
      env: [{name: TMPDIR, value: /data}]
      volumeMounts:
        - {name: data, mountPath: /data}
        {{- if $secure }}
        - {name: secrets, mountPath: /secrets, readOnly: true}
        {{- end }}
  volumes:
    - {name: data, emptyDir: {}}
    {{- if $secure }}
    - name: secrets
      projected:
        defaultMode: 0440
        sources:
          - secret: {name: {{ $name }}-password}
          - secret: {name: {{ $name }}-tls, items: [{key: ca.crt, path: ca.crt}]}
    {{- end }}
{{- end }}
