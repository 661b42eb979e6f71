apiVersion: v1
kind: ServiceAccount
metadata: {{- include "mm2doctor.metadata" (list . dict) | nindent 2 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
