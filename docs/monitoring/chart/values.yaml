# watch only reads. follow also commits group offsets on the target; preview it with args: [--dry-run].
command: watch
# Further flags, such as [--flow, "a:b", --records]. Relative paths name keys of the configuration's Secret or ConfigMap.
# Records are read at up to 10 MB/s from each cluster; [--read-rate, 2MB] changes that.
args: []
# 1, or 0 to stop the process. Leave it running in a failover: the commands run in its pod.
replicas: 1

# MirrorMaker 2's configuration. The chart creates neither object; set one of secret and configMap, or only connectUrls.
config:
  secret: ""
  # For a KafkaMirrorMaker2 manifest, since the image has no kubectl (v1 from Strimzi 1.0 on):
  #   kubectl get kafkamirrormaker2s.v1beta2.kafka.strimzi.io NAME -o yaml |
  #     kubectl create configmap mm2 --from-file=mm2.yaml=/dev/stdin
  configMap: ""
  # The key that holds it (default: mm2.properties in a Secret, mm2.yaml in a ConfigMap).
  key: ""
  # The Secrets that the configuration refers to, for --secrets-dir: each secretName of a KafkaMirrorMaker2.
  referencedSecrets: []
  # The REST URLs of the Connect clusters, which show new flows. For Strimzi, also list the resource that a failback will create:
  #   [http://NAME-mirrormaker2-api:8083, http://NAME-return-mirrormaker2-api:8083]
  # Take a password from a variable of env: http://USER:$(CONNECT_PASSWORD)@HOST:8083
  connectUrls: []

# A volume for /data/state.json, /data/journal and the history in /data/mm2doctor-cutover. A failover from the pod needs it.
# follow always has one; watch only if enabled, and then needs Read on the topics.
# The claim stays when the release is uninstalled.
persistence:
  enabled: false
  existingClaim: ""
  storageClass: ""
  size: 1Gi

# These two need the Prometheus Operator. Its Prometheus may select them by label, such as {release: kube-prometheus-stack}.
serviceMonitor:
  enabled: false
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
  # The recovery point objective: replication lag above this raises an alert.
  rpoSeconds: 300

image:
  # Required. docs/install.md says how to build the image.
  repository: ""
  # Default: the chart's appVersion. A digest (sha256:...) takes precedence.
  tag: ""
  digest: ""
  pullSecrets: []

serviceAccount:
  # Such as eks.amazonaws.com/role-arn. mm2doctor itself needs no access to the Kubernetes API.
  annotations: {}

# On OpenShift, which assigns the IDs, set the first three to null.
podSecurityContext:
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}

# As in a pod or container. Volumes are for files that the configuration names by an absolute path, such as a trust store.
env: []
volumes: []
volumeMounts: []
resources:
  requests: {cpu: 100m, memory: 256Mi}
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
