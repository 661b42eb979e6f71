{{- define "mm2doctor.name" -}}
{{ contains "mm2doctor" .Release.Name | ternary .Release.Name (printf "mm2doctor-%s" .Release.Name) | replace "." "-" }}
{{- end }}

{{- define "mm2doctor.selector" -}}
{{ dict "app.kubernetes.io/name" "mm2doctor" "app.kubernetes.io/instance" .Release.Name | toYaml }}
{{- end }}

{{/* The metadata of every object. Its argument is a list of the chart's context and further labels. */}}
{{- define "mm2doctor.metadata" -}}
{{- $ := first . -}}
name: {{ include "mm2doctor.name" $ | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels: {{- merge (include "mm2doctor.selector" $ | fromYaml) (last . | default dict) | toYaml | nindent 2 }}
{{- end }}

{{/* Not empty if the pod has a volume for the state file, the history and the journal. */}}
{{- define "mm2doctor.hasData" -}}
{{ if or (eq .Values.command "follow") .Values.persistence.enabled .Values.persistence.existingClaim }}true{{ end }}
{{- end }}

{{- define "mm2doctor.configKey" -}}
{{ .Values.config.key | default (empty .Values.config.secret | ternary "mm2.yaml" "mm2.properties") }}
{{- end }}

{{/* The arguments of the service, as a YAML list. */}}
{{- define "mm2doctor.args" -}}
{{- $config := .Values.config -}}
- {{ .Values.command }}
{{- if or $config.secret $config.configMap }}
- "/config/{{ include "mm2doctor.configKey" . }}"
{{- end }}
{{- range $config.connectUrls }}
- {{ printf "--connect-url=%s" . | quote }}
{{- end }}
- --listen=:9464
{{- if $config.referencedSecrets }}
- --secrets-dir=/secrets
{{- end }}
{{- if include "mm2doctor.hasData" . }}
- --state-out=/data/state.json
{{- end }}
{{- if eq .Values.command "follow" }}
- --journal=/data/journal
- --yes
{{- end }}
{{- range .Values.args }}
- {{ kindIs "string" . | ternary . (toJson .) | quote }}
{{- end }}
{{- end }}
