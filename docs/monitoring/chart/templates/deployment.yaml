{{- $config := .Values.config }}
{{- $hasData := include "mm2doctor.hasData" . }}
{{- $hasFile := or $config.secret $config.configMap }}
{{- $connectUrls := $config.connectUrls | default list }}
{{- /* compare sorts large differences in /tmp. */}}
{{- $needsTmp := true }}
{{- range .Values.volumeMounts }}
  {{- $needsTmp = and $needsTmp (ne (clean .mountPath) "/tmp") }}
{{- end }}
{{- if not (has .Values.command (list "watch" "follow")) }}
  {{- fail (printf "command is %q: set it to watch or follow" (toString .Values.command)) }}
{{- else if or (and $config.secret $config.configMap) (not (or $hasFile $connectUrls)) }}
  {{- fail "set exactly one of config.secret (a Secret with mm2.properties) and config.configMap (a ConfigMap with mm2.yaml), or only config.connectUrls" }}
{{- else if not (has (toString .Values.replicas) (list "0" "1")) }}
  {{- fail "replicas must be 0 or 1: a state file and a journal belong to one process; install a second release for a second one" }}
{{- else if not (and (kindIs "slice" .Values.args) (kindIs "slice" $config.referencedSecrets) (kindIs "slice" $connectUrls)) }}
  {{- fail "args, config.referencedSecrets and config.connectUrls must be lists; with --set, write '{first,second}'" }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "mm2doctor.metadata" (list . dict) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  strategy: {type: Recreate} # one process for one state file and journal
  selector:
    matchLabels: {{- include "mm2doctor.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "mm2doctor.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      serviceAccountName: {{ include "mm2doctor.name" . | quote }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      containers:
        - name: mm2doctor
          {{- with .Values.image }}
          {{- $repository := required "set image.repository to your image of mm2doctor; docs/install.md says how to build it" .repository }}
          image: "{{ $repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}"
          {{- end }}
          args: {{- include "mm2doctor.args" . | nindent 12 }}
          workingDir: /config
          {{- /* For the commands that are run with kubectl exec. They come last, so that $(NAME) expands as in args. */}}
          env:
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
            - {name: MM2DOCTOR_POD, value: "{{ .Release.Namespace }}/{{ include "mm2doctor.name" . }}"}
            - {name: MM2DOCTOR_POD_ARGS, value: {{ include "mm2doctor.args" . | fromYamlArray | join "\n" | toJson }}}
            {{- if $hasData }}
            - {name: MM2DOCTOR_POD_DATA, value: /data}
            {{- end }}
            {{- if $hasFile }}
            - name: MM2DOCTOR_POD_CONFIG
              value: "{{ empty $config.secret | ternary "configmap" "secret" }}/{{ $hasFile }}/{{ include "mm2doctor.configKey" . }}"
            {{- end }}
          resources: {{ toJson .Values.resources }}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          terminationMessagePolicy: FallbackToLogsOnError
          ports: [{name: metrics, containerPort: 9464}]
          readinessProbe: {httpGet: {path: /healthz, port: metrics}, timeoutSeconds: 5}
          {{- /* follow's /healthz also fails while a cluster is down, and a restart would not bring that back. */}}
          {{- if eq .Values.command "watch" }}
          startupProbe: {httpGet: {path: /healthz, port: metrics}, timeoutSeconds: 5, periodSeconds: 5, failureThreshold: 120}
          livenessProbe: {httpGet: {path: /healthz, port: metrics}, timeoutSeconds: 5, periodSeconds: 30}
          {{- end }}
          {{- /* Whole volumes: a mount with subPath never receives a renewed Secret. */}}
          volumeMounts:
            - {name: config, mountPath: /config, readOnly: true}
            {{- range $i, $name := uniq $config.referencedSecrets }}
            - {name: secret-{{ $i }}, mountPath: "/secrets/{{ $name }}", readOnly: true}
            {{- end }}
            {{- if $hasData }}
            - {name: data, mountPath: /data}
            {{- end }}
            {{- if $needsTmp }}
            - {name: mm2doctor-tmp, mountPath: /tmp}
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- if $config.secret }}
        - {name: config, secret: {secretName: {{ quote $config.secret }}}}
        {{- else if $config.configMap }}
        - {name: config, configMap: {name: {{ quote $config.configMap }}}}
        {{- else }}
        - {name: config, emptyDir: {}}
        {{- end }}
        {{- range $i, $name := uniq $config.referencedSecrets }}
        - {name: secret-{{ $i }}, secret: {secretName: {{ quote $name }}}}
        {{- end }}
        {{- if $hasData }}
        - name: data
          persistentVolumeClaim: {claimName: {{ .Values.persistence.existingClaim | default (include "mm2doctor.name" .) | quote }}}
        {{- end }}
        {{- if $needsTmp }}
        - {name: mm2doctor-tmp, emptyDir: {}}
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
