{{/*
Stops an upgrade that the API server would refuse, before Helm changes any object. Server-side apply cannot remove a
field that no manager owns, such as the defaulted rollingUpdate of chart 0.1.0. Helm 4 uses server-side apply if the
previous revision did, which managedFields shows. A template cannot see the flag --server-side.
*/}}
{{- define "raftmark.checkUpgrade" }}
{{- if and .Release.IsUpgrade (not (hasPrefix "v3." .Capabilities.HelmVersion.Version)) }}
{{- $name := include "raftmark.name" . }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if dig "spec" "updateStrategy" "rollingUpdate" nil $live }}
{{- range dig "metadata" "managedFields" list $live }}
{{- if eq .operation "Apply" }}
{{- $patch := `{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}` }}
{{- fail (print
  "server-side apply cannot change the updateStrategy of StatefulSet " $name " from RollingUpdate to OnDelete. "
  "Run this command, which restarts no pod, and then repeat the upgrade:\n\n"
  "  kubectl patch statefulset " $name " --namespace " $.Release.Namespace " -p '" $patch "'") }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
