{{/*
Returns "true" if Helm can read the cluster. It cannot in helm template, which Argo CD uses, and in a client-side dry
run. There, lookup returns an empty map. From a cluster it returns a list object, even if that has no items.
*/}}
{{- define "raftmark.seesCluster" }}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/*
Returns "true" if the client and admin ports have TLS and a secret, and otherwise "". If the value secure is not set, a
running cluster keeps its setting and a new one is secure. A wrong guess would open a cluster or lock its clients out.
*/}}
{{- define "raftmark.secure" }}
{{- $given := get .Values "secure" }}
{{- if kindIs "bool" $given }}
  {{- if $given }}true{{ end }}
{{- else if not .Values.benchmark }}
  {{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftmark.name" .) }}
  {{- if $live }}
    {{- range $live.spec.template.spec.containers }}
      {{- if has "--client-tls" (get . "args" | default list) }}true{{ end }}
    {{- end }}
  {{- else if and .Release.IsInstall (include "raftmark.seesCluster" .) }}
    {{- "true" }}
  {{- else }}
    {{- fail (print "secure: not set, and Helm cannot read this release's StatefulSet, as in helm template. "
      "Set secure=true for a new cluster, or secure=false to keep one that has no password") }}
  {{- end }}
{{- end }}
{{- end }}
