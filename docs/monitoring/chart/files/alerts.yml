# Alerts on the metrics of mm2doctor watch, follow and diagnose -o prometheus, for Prometheus 2.42 or later.
#
# - Each `for` outlasts a restart of MirrorMaker 2 (about 2 minutes) and one round of watch (30 seconds).
# - last_over_time bridges a round that could not read a cluster, and keep_firing_for one that left a result unknown.
# - Watchers of one flow in one job count as one. Every selector has the same matcher on job, which the chart narrows.
# - No annotation contains the name of a group or topic: anyone who can connect to a cluster can choose those.
groups:
  - name: mm2doctor
    rules:
      # In turn: a cluster cannot be read; the result is older than a 5-minute cron job explains; a flow has vanished; none was ever seen.
      - alert: MM2DoctorBlind
        expr: |
          max by (namespace, job, flow) (mm2doctor_up{job=~".*"}) == 0
          or time() - max by (namespace, job, flow) (mm2doctor_last_success_timestamp_seconds{job=~".*"}) > 480
          or (
            max by (namespace, job, flow) (last_over_time(mm2doctor_up{job=~".*", flow!=""}[1d]))
            unless max by (namespace, job, flow) (mm2doctor_up{job=~".*"})
          )
          or absent_over_time(mm2doctor_up{job=~".*"}[1d])
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Nobody knows whether a failover would work{{ with $labels.flow }} in {{ . }}{{ end }}'
          description: >-
            mm2doctor cannot read a cluster, is not running, or is not scraped, so its other alerts cannot fire. Read its log, then run
            `mm2doctor explain MM2D-001`. If the flow was removed on purpose, silence this alert for a day.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-001.md

      # A broker that hands over its partitions, as in a rolling restart, does not count.
      - alert: MM2DoctorClusterPartlyDown
        expr: max by (namespace, job, flow, alias) (last_over_time(mm2doctor_cluster_partly_down{job=~".*"}[2m])) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Cluster {{ $labels.alias }} of {{ $labels.flow }} is partly down'
          description: >-
            Some brokers answer, but partitions cannot be read or written. Run `mm2doctor diagnose` on the configuration for the
            brokers and, if it is the source, for the command of a failover. See `mm2doctor explain MM2D-001`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-001.md

      # Lag can be unknown for minutes after a start of MirrorMaker 2.
      - alert: MM2DoctorPartlyBlind
        expr: |
          max by (namespace, job, flow) (
            last_over_time(mm2doctor_partitions{job=~".*", state="unknown"}[2m])
            or 1 - mm2doctor_state_up{job=~".*"}
          ) > 0
        for: 20m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A failover may not work, without any other alert{{ with $labels.flow }}, in {{ . }}{{ end }}'
          description: >-
            The lag of some partitions is unknown, so that a stall would go unnoticed, or the state file is not kept up to date. The page
            and the log of mm2doctor watch say which. Run `mm2doctor explain watch`, and for missing permissions `mm2doctor explain MM2D-003`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-003.md

      # A group that wakes up is in doubt for one round of checkpoints. Checkpoints that have stopped stay so.
      - alert: MM2DoctorUnknown
        expr: max by (namespace, job, flow) (last_over_time(mm2doctor_unknown{job=~".*"}[2m])) > 0
        for: 10m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'It is unknown whether a failover would work in {{ $labels.flow }}'
          description: >-
            Checkpoints or another job of MirrorMaker 2 may have stopped, or a required fact cannot be read. `mm2doctor diagnose` on the
            configuration prints the command that decides. On Connect, give watch the worker's URL. See `mm2doctor explain MM2D-207`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-207.md

      # 300 is the recovery point objective (RPO) in seconds.
      - alert: MM2DoctorLagAboveRPO
        expr: max by (namespace, job, flow) (last_over_time(mm2doctor_replication_lag_seconds{job=~".*"}[2m])) > 300
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Replication in {{ $labels.flow }} is {{ $value | humanizeDuration }} behind'
          description: >-
            Records have waited for longer than the recovery point objective, and would be lost with the source. The page of
            mm2doctor watch and the dashboard name the topics. Run `mm2doctor explain MM2D-114`. By default, MirrorMaker 2 needs up to
            10 minutes to find a new topic.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-114.md

      - alert: MM2DoctorStalled
        expr: max by (namespace, job, flow) (last_over_time(mm2doctor_partitions{job=~".*", state="stalled"}[2m])) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Replication in {{ $labels.flow }} has stalled (partitions: {{ $value }})'
          description: >-
            Records wait on the source, and none reaches the target. Run `mm2doctor diagnose` on the configuration for the cause, and
            `mm2doctor explain MM2D-110` for the fix.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-110.md

      # While a group has yet to consume the records, MM2DoctorWouldSkip fires instead.
      - alert: MM2DoctorRecordsLost
        expr: |
          max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-123", severity="error"}) > 0
          unless max by (namespace, job, flow) (mm2doctor_groups{job=~".*", outcome="records_missing"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Replication in {{ $labels.flow }} has lost records'
          description: >-
            The target has a gap that MirrorMaker 2 will not fill. `mm2doctor diagnose` on the configuration prints its size, and the
            entry that accepts it. See `mm2doctor explain MM2D-123`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-123.md

      - alert: MM2DoctorWouldSkip
        expr: |
          max by (namespace, job, flow, outcome) (
            last_over_time(mm2doctor_groups{job=~".*", outcome=~"skips|records_missing|wrong_topic"}[2m])
          ) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Consumers would miss records after a failover in {{ $labels.flow }} (groups: {{ $value }})'
          description: >-
            {{ if eq $labels.outcome "records_missing" -}}
            Unconsumed records are not on the target and will not be replicated. Run `mm2doctor explain MM2D-118`.
            {{- else if eq $labels.outcome "wrong_topic" -}}
            On the target, the application does not consume the replicated topic. Run `mm2doctor explain MM2D-317`.
            {{- else -}}
            The target offset is past records that were not consumed. Run `mm2doctor explain MM2D-404`.
            {{- end }}
            `mm2doctor diagnose` on the configuration names the groups and the cause.
          runbook_url: >-
            https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/
            {{- if eq $labels.outcome "records_missing" }}MM2D-118
            {{- else if eq $labels.outcome "wrong_topic" }}MM2D-317
            {{- else }}MM2D-404{{ end }}.md

      # A group that MirrorMaker 2 has yet to find has the outcome pending, not no_offset.
      - alert: MM2DoctorNoOffset
        expr: max by (namespace, job, flow) (last_over_time(mm2doctor_groups{job=~".*", outcome="no_offset"}[2m])) > 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Consumers have no offset on the target of {{ $labels.flow }} (groups: {{ $value }})'
          description: >-
            After a failover, auto.offset.reset would decide where they start. Run `mm2doctor diagnose` on the configuration for the
            groups and the cause. `mm2doctor explain MM2D-214` describes a missing checkpoint.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-214.md

      - alert: MM2DoctorTooManyDuplicates
        expr: max by (namespace, job, flow) (last_over_time(mm2doctor_groups{job=~".*", outcome="duplicates"}[2m])) > 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Consumers would get too many duplicates after a failover in {{ $labels.flow }} (groups: {{ $value }})'
          description: >-
            No record would be skipped, but offsets on the target do not keep up, or exceed --max-duplicates. Run `mm2doctor diagnose`
            on the configuration for the groups, and `mm2doctor explain MM2D-402` for the fix.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-402.md

      # A finding that has cleared has no series, so last_over_time would prolong it.
      - alert: MM2DoctorErrorFinding
        expr: max by (namespace, job, flow, code) (mm2doctor_findings{job=~".*", severity="error"}) > 0
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'mm2doctor reports {{ $labels.code }}{{ with $labels.flow }} in {{ . }}{{ end }}'
          description: >-
            Run `mm2doctor diagnose` on the configuration for the evidence, and `mm2doctor explain {{ $labels.code }}` for the fix.
          runbook_url: 'https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/{{ $labels.code }}.md'

      # In turn: follow's rounds fail; follow has vanished, which a watch in its job hides from MM2DoctorBlind; offsets do not keep up.
      - alert: MM2DoctorNotFollowing
        expr: |
          max by (namespace, job, flow) (mm2doctor_follow_up{job=~".*"}) == 0
          or (
            max by (namespace, job, flow) (last_over_time(mm2doctor_follow_up{job=~".*", flow!=""}[1d]))
            unless max by (namespace, job, flow) (mm2doctor_follow_up{job=~".*"})
          )
          or max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-301", severity=~"warning|error"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Group offsets on the target may fall behind{{ with $labels.flow }} in {{ . }}{{ end }}'
          description: >-
            mm2doctor follow fails or has stopped, or group offset sync is disabled and nothing is seen to replace it. Read the log of
            follow, then run `mm2doctor explain MM2D-301`. If follow was stopped on purpose, silence this alert for a day.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-301.md

      # min: where two processes follow one flow, one of them may stop while the other still writes.
      - alert: MM2DoctorFollowStopped
        expr: min by (namespace, job, flow) (mm2doctor_follow_stopped_groups{job=~".*"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'follow has stopped writing offsets in {{ $labels.flow }} (groups: {{ $value }})'
          description: >-
            Something else has committed for these groups on the target, so they have moved or have no usable standby. The log of
            follow names each group, and the step that resumes. See `mm2doctor explain MM2D-708`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-708.md

      # A loop fills the disks of both clusters within minutes.
      - alert: MM2DoctorLoop
        expr: max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-407", severity="error"}) > 0
        for: 1m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.flow }} and the opposite flow form a replication loop'
          description: >-
            Run `mm2doctor diagnose` on the configuration to see which direction to cut, and `mm2doctor explain MM2D-407`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-407.md

      - alert: MM2DoctorMoveDisputed
        expr: max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-319"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Groups that were moved in {{ $labels.flow }} still commit on the cluster that they left'
          description: >-
            If the move was a drill, they have no usable standby. Otherwise stragglers process records twice. Run
            `mm2doctor cutover status` on the configuration, which prints a command for each case, and `mm2doctor explain MM2D-319`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-319.md

      # For a day, the groups that a drill makes skip have the outcome drill, which MM2DoctorWouldSkip leaves out.
      - alert: MM2DoctorDrill
        expr: max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-320", severity="warning"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A drill is under way in {{ $labels.flow }}'
          description: >-
            Until it ends, only a failover by `mm2doctor cutover` is safe for its groups. `mm2doctor cutover status` on the
            configuration prints the command that ends it. See `mm2doctor explain MM2D-320`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-320.md

      - alert: MM2DoctorDrillOverdue
        expr: max by (namespace, job, flow) (mm2doctor_findings{job=~".*", code="MM2D-320", severity="error"}) > 0
        for: 3m
        keep_firing_for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A drill in {{ $labels.flow }} has lasted more than a day'
          description: >-
            The standby keeps the offsets of the test consumers, and follow leaves these groups alone. `mm2doctor cutover status`
            on the configuration prints the command that ends the drill. See `mm2doctor explain MM2D-320`.
          runbook_url: https://github.com/mm2doctor/mm2doctor/blob/main/docs/codes/MM2D-320.md
