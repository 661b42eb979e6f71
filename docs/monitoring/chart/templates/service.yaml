apiVersion: v1
kind: Service
metadata: {{- include "mm2doctor.metadata" (list . dict) | nindent 2 }}
spec:
  publishNotReadyAddresses: true # the metrics matter most while a cluster is down
  selector: {{- include "mm2doctor.selector" . | nindent 4 }}
  ports: [{name: metrics, port: 9464, targetPort: metrics}]
