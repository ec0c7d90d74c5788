{{- /*
Creates the password and the admin token, unless they exist. Hooks are not part of the release, so no upgrade, rollback
or uninstall changes them. Without access to the cluster, each rendering would replace them, so the user creates them.
*/}}
{{- if and (include "raftmark.secure" .) (include "raftmark.seesCluster" .) }}
{{- range $suffix, $key := dict "password" "password" "admin" "token" }}
{{- $name := printf "%s-%s" (include "raftmark.name" $) $suffix }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace $name) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "raftmark.labels" $ | nindent 4 }}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}
data:
  {{ $key }}: {{ randBytes 32 | sha256sum | b64enc | quote }}
{{- end }}
{{- end }}
{{- end }}
