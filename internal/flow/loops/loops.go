package loops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Evidence is what shows a loop.
type Evidence int

const (
	// Settings means that the filters of both flows pass the topics.
	Settings Evidence = iota + 1
	// OffsetSyncs means that both directions are writing offset syncs for the topics, whatever the input says.
	OffsetSyncs
)

// Loop holds the topics that a flow and its opposite flow both replicate.
type Loop struct {
	Topics   []string // sorted; empty if no loop is known
	Evidence Evidence
	// Halted is a flow whose paused or stopped source connector interrupts the loop, or nil.
	Halted *flow.Flow
}

func (l Loop) Exists() bool { return len(l.Topics) > 0 }

// RunsIn reports whether records of the topic are looping now.
func (l Loop) RunsIn(topic string) bool {
	_, has := slices.BinarySearch(l.Topics, topic)
	return has && l.Halted == nil
}

var loopCache flow.Cache[Loop]

// Of returns the loop between a flow's clusters. It does not depend on the selected groups and topics.
func Of(f *flow.Flow) Loop { return loopCache.PerFlow(f, findLoop) }

func findLoop(f *flow.Flow) Loop {
	if !KeepsNamesBothWays(f) || HasTransforms(f) {
		return Loop{}
	}
	loop := Loop{Topics: topicsInBothFilters(f), Evidence: Settings, Halted: haltedFlow(f)}
	configured := len(loop.Topics)
	if loop.Halted == nil {
		loop.Topics = append(loop.Topics, topicsSyncedBothWays(f)...)
	}
	slices.Sort(loop.Topics)
	if loop.Topics = slices.Compact(loop.Topics); len(loop.Topics) > configured {
		loop.Evidence = OffsetSyncs
	}
	return loop
}

// directions returns the opposite flow, if the input has it, and f.
func directions(f *flow.Flow) []*flow.Flow {
	if reverse := f.ReverseFlow(); reverse != nil {
		return []*flow.Flow{reverse, f}
	}
	return []*flow.Flow{f}
}

// OppositeName returns the name of the flow in the opposite direction, which need not be in the input.
func OppositeName(f *flow.Flow) string {
	return mm2.FlowID{Source: f.Target, Target: f.Source}.String()
}

// KeepsNamesBothWays reports whether neither direction is known to add a prefix, by which MirrorMaker 2 detects a cycle.
func KeepsNamesBothWays(f *flow.Flow) bool {
	return !slices.ContainsFunc(directions(f), func(d *flow.Flow) bool { return !d.EffectiveReplicationPolicy().KeepsNames() })
}

// UnknownReason returns why the settings of the flows in the input can neither prove a loop nor rule it out, or nil.
func UnknownReason(f *flow.Flow) *snapshot.UnknownReason {
	for _, d := range slices.Backward(directions(f)) {
		switch {
		case d.Settings().UnknownReason != nil:
			return d.Settings().UnknownReason
		case hasTransforms(d):
			return snapshot.Undetermined(fmt.Sprintf("%s has transforms (%s), which may drop records replicated "+
				"from the other cluster", d.Name(), transformsOf(d)))
		case d.Src.Topics.Unknown():
			return d.Src.Topics.Reason()
		}
	}
	return nil
}

// HasTransforms reports whether either direction has transforms, with which a loop can be neither proved nor ruled out.
func HasTransforms(f *flow.Flow) bool { return slices.ContainsFunc(directions(f), hasTransforms) }

func hasTransforms(f *flow.Flow) bool { return transformsOf(f) != "" }

func transformsOf(f *flow.Flow) string {
	for _, own := range f.PerConnector(flow.SourceConnectorClass) {
		if transforms := strings.TrimSpace(own.Setting(flow.SourceConnectorClass, mm2.KeyTransforms).OrZero().Value); transforms != "" {
			return transforms
		}
	}
	return ""
}

func topicsInBothFilters(f *flow.Flow) (topics []string) {
	reverse := f.ReverseFlow()
	if reverse == nil || isDisabled(f) || isDisabled(reverse) {
		return nil
	}
	for _, t := range f.Src.Topics.OrZero() {
		passesBoth := f.SourceTopicFilterDecision(t.Name).IsIncluded() && reverse.SourceTopicFilterDecision(t.Name).IsIncluded()
		if passesBoth && canLoop(f, t.Name) && f.Dst.Topic(t.Name) != nil {
			topics = append(topics, t.Name)
		}
	}
	return topics
}

// isDisabled asks the user's file, because a disabled flow leaves its last running configuration behind.
func isDisabled(f *flow.Flow) bool { return f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled }

func canLoop(f *flow.Flow, topic string) bool {
	isHeartbeats := strings.HasSuffix(topic, mm2.HeartbeatsTopic) // it gets a prefix under every policy
	return !isHeartbeats && !f.IsKafkaOrMM2InternalTopic(topic) && !f.IsNeverReplicatedTopic(topic)
}

func haltedFlow(f *flow.Flow) *flow.Flow {
	return lists.FindOrZero(directions(f), func(d *flow.Flow) bool {
		return activity.PausedOrStoppedState(d, flow.SourceConnectorClass) != ""
	})
}
