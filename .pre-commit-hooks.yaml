- id: mm2doctor-check
  name: mm2doctor check
  description: Check configurations of Kafka MirrorMaker 2 for faults in the consumer-offset chain; never connects
  entry: cmd/release/pre-commit.sh check --skip-others
  language: script
  # Connectors of one flow are compared: all files in one run.
  require_serial: true
  files: (^|/)[^/]*(mm2|mirror-?maker|mirror)[^/]*\.(properties|ya?ml|json)$
  exclude: (^|/)\.mm2doctor\.ya?ml$
- id: mm2doctor-fix
  name: mm2doctor check --fix
  description: The same, and makes the repairs that are safe in the files
  entry: cmd/release/pre-commit.sh check --skip-others --fix
  language: script
  require_serial: true
  files: (^|/)[^/]*(mm2|mirror-?maker|mirror)[^/]*\.(properties|ya?ml|json)$
  exclude: (^|/)\.mm2doctor\.ya?ml$
