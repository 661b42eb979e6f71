package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// factsAbout returns what the clusters show about the object of an effect.
func (m *flowModel) factsAbout(e gate.Effect) gate.Facts {
	if m.Flow == nil {
		return gate.Facts{}
	}
	facts := gate.Facts{Source: m.Source, Target: m.Target}
	isPartOfMove := m.model.changesDirection || m.model.followsHistory
	if !isPartOfMove { // a move has settled which side is production
		facts.Purpose = standing.Of(m.Flow).Purpose
	}
	switch o := e.Object; o.Kind {
	case gate.KindConnector:
		facts.IsMissing, facts.IsRunning = m.lacks(o.Name), m.isKnownToRun(o.Name)
		facts.HoldsLoop = !isPartOfMove && (o.Name != flow.CheckpointConnectorClass || m.isDedicated()) && m.holdsLoop()
		facts.InsertsHeader, facts.Size = m.mayInsertHeader(), m.sizeOfClusterFor(e)
		if e.Action == gate.Set && o.Name != "" {
			facts.PresentValue = m.storedSetting(o.Name, e.Field).OrZero().Value
		}
	case gate.KindTopic:
		facts.IsDerivedTopic, facts.AlsoUsedBy = m.isDerivedTopic(o), m.otherUserOf(o)
	case gate.KindGroup:
		facts.MayLiveThere = o.Cluster == m.Target && m.mayHaveProgressOnTarget(o.Name)
		if e.IsBelowCheckpoint {
			facts.CommitsCheckpoints = m.commitsCheckpointsOf(o.Name)
		}
	}
	return facts
}

// lacks reports whether a flow on Connect has no connector of a class for a command to name. A dedicated process always has all.
func (m *flowModel) lacks(class string) bool {
	if m.Flow == nil || !m.RunsOnConnect() || class != flow.CheckpointConnectorClass {
		return false
	}
	isLeftOutOfFiles := m.Mode != mm2.ModeStrimzi && m.SourceConnector != "" && m.CheckpointConnector == "" && !m.HasSeveralConnectors()
	return m.HasOnlySourceConnector() || isLeftOutOfFiles && m.CheckpointSummary.Absent()
}

// hasNeverHad also rules out a connector on another worker, which would have created the checkpoints topic.
func (m *flowModel) hasNeverHad(class string) bool {
	return m.lacks(class) && m.CheckpointSummary.Absent()
}

// isKnownToRun is about the whole flow if class is empty.
func (m *flowModel) isKnownToRun(class string) bool {
	if class == "" {
		return m.isKnownToRun(flow.SourceConnectorClass) && m.isKnownToRun(flow.CheckpointConnectorClass)
	}
	liveness := activity.StatusOf(m.Flow).Process
	return liveness == activity.LivenessRunning && activity.ConnectorDownReason(m.Flow, class) == ""
}

// holdsLoop reports whether only the flow's stop keeps records from circling, after the steps so far.
func (m *flowModel) holdsLoop() bool {
	loop := loops.Of(m.Flow)
	if isHalted := loop.Halted != nil && loop.Halted.Name() == m.Name(); !loop.Exists() || !isHalted && activity.MM2DownReason(m.Flow) == nil {
		return false
	}
	topics := m.topicFilters().passing(loop.Topics)
	if opposite := m.ReverseFlow(); opposite != nil {
		topics = m.model.of(opposite).topicFilters().passing(topics)
	}
	return len(topics) > 0
}

// mayInsertHeader is never Yes, because a snapshot has the aliases of the transforms, but not their classes.
func (m *flowModel) mayInsertHeader() tristate.Value {
	if m.HasTransforms() {
		return tristate.Unknown
	}
	return tristate.No
}

func (m *flowModel) sizeOfClusterFor(e gate.Effect) gate.ClusterSize {
	c := m.Dst
	switch {
	case e.Object.Cluster == m.Source:
		c = m.Src
	case strings.HasPrefix(e.Field, "offset-syncs."):
		c = m.OffsetSyncsCluster()
	}
	if brokers := c.Brokers.OrZero(); len(brokers) > 0 {
		return gate.ClusterSize{Cluster: c.Alias, Brokers: len(brokers), IsCounted: true}
	}
	return gate.ClusterSize{Cluster: c.Alias, Brokers: len(c.Bootstrap)}
}

// isDerivedTopic takes a name with the source's prefix for a replica only beside its original, because an application may
// name its topics after its cluster. If topics keep their names, no name shows a replica.
func (m *flowModel) isDerivedTopic(topic gate.Object) bool {
	name := topic.Name
	if topic.IsPrefix {
		prefix := heartbeatsPrefix(m.Flow)
		return prefix != "" && strings.HasPrefix(name, prefix+prefix)
	}
	isOfMM2 := m.IsKafkaOrMM2InternalTopic(name) && !strings.HasPrefix(name, "__")
	if isOfMM2 || name == m.CheckpointsTopic || name == m.SyncsTopic {
		return true
	}
	original, isReplica := m.SourceTopicOf(name)
	return isReplica && original != name && (m.Src.Topic(original) != nil || m.Dst.Topic(original) != nil)
}

// otherUserOf names a live flow, other than this one, that has the topic for its offset syncs or its checkpoints.
func (m *flowModel) otherUserOf(topic gate.Object) string {
	for _, other := range m.OtherFlows() {
		isInternal := topic == gate.Topic(other.OffsetSyncsCluster().Alias, other.SyncsTopic) || topic == gate.Topic(other.Dst.Alias, other.CheckpointsTopic)
		if isInternal && isEnabled(other) {
			return other.Name()
		}
	}
	if alias := standing.LaterAliasOf(m.Flow); alias != "" && topic == gate.Topic(m.OffsetSyncsCluster().Alias, m.SyncsTopic) {
		return alias + "->" + m.Target
	}
	return ""
}

func (m *flowModel) mayHaveProgressOnTarget(group string) bool {
	isProgress := func(row flow.GroupPartition) bool { return row.Group == group && standing.RowOf(row).MayBeRealProgress }
	return standing.GroupOf(m.Flow, group).MayBelongOnTarget() && slices.ContainsFunc(m.GroupPartitions, isProgress)
}
