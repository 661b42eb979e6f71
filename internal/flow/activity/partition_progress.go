package activity

import (
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var (
	progressCache  flow.Cache[*lag.Progress]
	measuredCache  flow.Cache[*lag.Progress]
	loadCache      flow.Cache[lag.Load]
	connectorCache flow.Cache[*lag.Connector]
	deadlinesCache flow.Cache[lag.Deadlines]
)

// Progress returns how far the source partition has been replicated, and whether that advances. The result is shared and
// must not be modified.
func Progress(row flow.GroupPartition) *lag.Progress {
	p := measured(row)
	if !p.HasBacklog() {
		return p
	}
	return progressCache.PerPartition(row, func(row flow.GroupPartition) *lag.Progress {
		f := row.Flow
		quotas := lists.Map(ReplicationQuotas(f), func(q ReplicationQuota) int64 { return q.BytesPerSecond })
		return p.Under(LoadOf(f), quotas, ReplicationDeadlines(f))
	})
}

// LoadOf sums up the backlogs of all replicated partitions, whichever of them the report is about.
func LoadOf(f *flow.Flow) lag.Load {
	return loadCache.PerFlow(f, func(f *flow.Flow) (load lag.Load) {
		for _, t := range f.Src.Topics.OrZero() {
			if !f.IsReplicatedTopic(t.Name) {
				continue
			}
			for _, p := range t.Partitions {
				load.Add(measured(f.ResolveGroupPartition("", t.Name, p.ID)))
			}
		}
		return load
	})
}

// measured returns what the partition shows by itself.
func measured(row flow.GroupPartition) *lag.Progress {
	return measuredCache.PerPartition(row, func(row flow.GroupPartition) *lag.Progress { return new(measureProgress(row)) })
}

func measureProgress(row flow.GroupPartition) lag.Progress {
	history, key := row.Flow.Model.LagHistory, lag.Key{Flow: row.Flow.Name(), Topic: row.Topic, Partition: row.Part}
	var earlier *lag.Progress
	if history != nil {
		earlier = history.Earlier(key)
	}
	if previous, exists := row.InPreviousSnapshot(); exists && earlier == nil {
		earlier = measured(previous)
	}
	progress := lag.Measure(new(observePartition(row)), earlier)
	if history != nil {
		history.Add(key, progress)
	}
	return progress
}

func observePartition(row flow.GroupPartition) lag.Observation {
	f := row.Flow
	partitionOfRecord := func(r *snapshot.RecordTime) (string, int32) { return r.Topic, r.Partition }
	o := lag.Observation{
		Connector:      observedConnectorOf(row),
		Source:         row.SourcePartition(),
		Target:         row.TargetPartition(),
		IsTargetDense:  offsetbounds.TargetOffsetsAreDense(row),
		MayBeCompacted: row.IsSourceCompacted() != tristate.No,
		IsRefused:      IsRefusedByTarget(row),
		Syncs:          row.SyncSummary(),
		RecentSyncs:    func() []syncstore.Sync { return row.PassCovering(flow.UnboundedOffset).Syncs },
		Stored:         f.LastReplicatedOffset(row.Topic, row.Part),
		FirstNewer:     flow.FindPartition(f.FirstUnreplicated, row.Topic, row.Part, partitionOfRecord),
		RecentEnd:      flow.FindPartition(f.RecentEnds, row.Topic, row.Part, partitionOfRecord),
	}
	if topic := row.SourceTopic().OrZero(); topic != nil {
		o.SourceTopicID = topic.ID
	}
	targetEnd, hasTargetEnd := row.TargetLogEndOffset()
	isEmptyOrAbsent := hasTargetEnd && targetEnd == 0 || o.Target.Absent()
	// A transform may send the records to another topic.
	o.IsTargetEmpty = isEmptyOrAbsent && row.TargetTopicName != "" && !f.HasTransforms()
	return o
}

// observedConnectorOf takes the settings and the state from the source connector that has the partition.
func observedConnectorOf(row flow.GroupPartition) *lag.Connector {
	own, ofFlow := row.SourceConnector(), ObservedConnector(row.Flow)
	if own == row.Flow {
		return ofFlow
	}
	c := *ofFlow
	c.ReadsCommitted, c.MayDropRecords, c.IsDown = own.UsesReadCommitted(), own.MayDropRecords(), StatusOf(own).IsReplicationDown()
	c.OffsetLagMax, _ = own.OffsetLagMax()
	return &c
}

func ObservedConnector(f *flow.Flow) *lag.Connector {
	return connectorCache.PerFlow(f, func(f *flow.Flow) *lag.Connector { return new(observeConnector(f)) })
}

func observeConnector(f *flow.Flow) lag.Connector {
	c := lag.Connector{
		SnapshotStartMs:     f.Model.SnapshotStartMs,
		SnapshotEndMs:       f.Model.SnapshotEndMs,
		ClockCorrectionMs:   f.Model.ClockCorrectionMs,
		Deadlines:           ReplicationDeadlines(f),
		ReadsCommitted:      f.UsesReadCommitted(),
		MayDropRecords:      f.MayDropRecords(),
		MayUseExactlyOnce:   f.MayUseExactlyOnce(),
		MayHaveTransactions: f.Src.HasTransactions() != tristate.No,
		IsDown:              StatusOf(f).IsReplicationDown(),
		IsInFirstStart:      IsInFirstStart(f),
		IsReplicating:       replicatedRecently(f) || targetGrew(f),
		HasWritten:          hasNewHeartbeatOrSync(f),
	}
	c.OffsetLagMax, _ = f.OffsetLagMax()
	c.SyncsEveryLagMax, _ = f.EmitsSyncEveryLagMax()
	if start, isKnown := f.LastSourceTaskStartTime(); isKnown {
		c.TaskStartMs = start
	}
	return c
}

func hasNewHeartbeatOrSync(f *flow.Flow) bool {
	before := f.InPreviousSnapshot()
	if before == nil {
		return false
	}
	hasHeartbeat := before.LastHeartbeat.Known() && f.LastHeartbeat.OrZero() > before.LastHeartbeat.OrZero()
	hasSync := before.Syncs.Known() && f.Syncs.OrZero().End > before.Syncs.OrZero().End
	return hasHeartbeat || hasSync
}

// ReplicationDeadlines returns how long the flow's source connector may take, given its settings.
func ReplicationDeadlines(f *flow.Flow) lag.Deadlines {
	return deadlinesCache.PerFlow(f, func(f *flow.Flow) lag.Deadlines {
		fetchWait := f.SourceConsumerSetting(mm2.KeyFetchMaxWait).OrZero().Value
		fetchWaitMs, _ := strconv.ParseInt(strings.TrimSpace(fetchWait), 10, 32) // 0 if it is not set
		return lag.NewDeadlines(f.OffsetFlushDeadlineMs(), f.TopicDiscoveryDeadlineMs(), fetchWaitMs)
	})
}
