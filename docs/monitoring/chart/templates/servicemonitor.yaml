{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "mm2doctor.metadata" (list . .Values.serviceMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "mm2doctor.selector" . | nindent 6 }}
  endpoints: [{port: metrics, interval: 30s}]
{{- end }}
