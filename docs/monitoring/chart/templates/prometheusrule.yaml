{{- if .Values.prometheusRule.enabled }}
{{- $rpo := int .Values.prometheusRule.rpoSeconds }}
{{- if lt $rpo 1 }}
  {{- fail "prometheusRule.rpoSeconds must be a positive number of seconds, such as 300" }}
{{- end }}
{{- $rules := .Files.Get "files/alerts.yml" | replace "> 300\n" (printf "> %d\n" $rpo) }}
{{- /* The rules of each release cover only its own metrics, whose job a ServiceMonitor names after the Service. */}}
{{- if .Values.serviceMonitor.enabled }}
  {{- $rules = replace `job=~".*"` (printf "namespace=%q, job=%q" .Release.Namespace (include "mm2doctor.name" .)) $rules }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "mm2doctor.metadata" (list . .Values.prometheusRule.labels) | nindent 2 }}
spec: {{- fromYaml $rules | toYaml | nindent 2 }}
{{- end }}
