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

{{/* Not empty if the pod has a volume for the state file and the journal. */}}
{{- define "mm2doctor.hasData" -}}
{{ if or (eq .Values.command "follow") .Values.persistence.enabled .Values.persistence.existingClaim }}true{{ end }}
{{- end }}
