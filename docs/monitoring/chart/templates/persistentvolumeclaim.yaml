{{- if and (include "mm2doctor.hasData" .) (not .Values.persistence.existingClaim) -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "mm2doctor.metadata" (list . dict) | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep} # a failover needs the state file, and a rollback the journal
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: {{ quote .Values.persistence.size }}}}
  {{- with .Values.persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}
