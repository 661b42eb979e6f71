package gate

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Facts is what the caller knows about the object of an effect, and about the flow that the fix is for.
type Facts struct {
	Source, Target string
	Purpose        mm2.Purpose

	// About a connector.
	IsMissing     bool           // it is known not to exist
	IsRunning     bool           // it is known to run, so that a restart starts nothing new
	HoldsLoop     bool           // records circle between the clusters once it runs again
	InsertsHeader tristate.Value // the source connector has an InsertHeader transform
	PresentValue  string         // of the setting that the effect changes; empty if unknown
	Size          ClusterSize    // of the cluster on which a replication factor creates topics

	// IsDerivedTopic is set if the topic is known to be a replica, or one of MirrorMaker 2's own. For a prefix, all topics
	// that begin with it must be replicas of replicas.
	IsDerivedTopic bool
	// AlsoUsedBy names another live flow that writes or reads the topic, if there is one.
	AlsoUsedBy string
	// MayLiveThere is set if the group's consumers or offsets on that cluster may be the real ones.
	MayLiveThere bool
	// CommitsCheckpoints says whether group offset sync would commit the group's present checkpoints after the effect.
	CommitsCheckpoints tristate.Value
	// IsOpenToEveryone says whether the resource of an ACL has none yet, and the brokers therefore allow everyone to use it.
	IsOpenToEveryone tristate.Value
}

// ClusterSize is what is known about the number of a cluster's brokers.
type ClusterSize struct {
	Cluster string
	Brokers int
	// IsCounted is set if the cluster has listed its brokers. Otherwise Brokers is a lower bound, such as the bootstrap addresses.
	IsCounted bool
}

// Decision is the answer for one effect. The zero value lets it pass.
type Decision struct {
	Refusal Refusal
	OnlyIf  Condition
}

// Refusal is the reason why an effect must not be advised.
type Refusal int

const (
	NotRefused Refusal = iota
	MayDeleteOriginal
	AgainstRecordsOnly
	TooFewBrokers
	RejectedHeader
	NoSuchConnector
	LocksOthersOut
	RevertedBySync
	RestartsLoop
	UsedByLiveFlow
)

// Judge decides on an effect.
func Judge(e Effect, facts Facts) Decision {
	switch e.Object.Kind {
	case KindConnector:
		return judgeConnector(e, facts)
	case KindTopic:
		return judgeTopic(e, facts)
	case KindGroup:
		return judgeGroup(e, facts)
	case KindACL:
		return unless(facts.IsOpenToEveryone, LocksOthersOut, Condition{Kind: NoAccessWithoutACL, Cluster: e.Object.Cluster})
	}
	return Decision{}
}

// unless refuses an effect whose harm is certain, and leaves it to the operator to rule out one that is only possible.
func unless(isHarmful tristate.Value, refusal Refusal, safe Condition) Decision {
	switch isHarmful {
	case tristate.Yes:
		return Decision{Refusal: refusal}
	case tristate.Unknown:
		return Decision{OnlyIf: safe}
	}
	return Decision{}
}

func judgeTopic(e Effect, facts Facts) Decision {
	switch {
	case e.Action != Delete:
	case e.Object.Name == "" || !facts.IsDerivedTopic:
		return Decision{Refusal: MayDeleteOriginal}
	case facts.AlsoUsedBy != "":
		return Decision{Refusal: UsedByLiveFlow}
	}
	return Decision{}
}

func judgeConnector(e Effect, facts Facts) Decision {
	isDeclaredForRecords := facts.Purpose.NoOffsetsBy == mm2.ByDeclaration
	switch {
	case facts.IsMissing:
		return Decision{Refusal: NoSuchConnector}
	case isDeclaredForRecords && e.turnsOn(mm2.KeyEmitCheckpointsEnabled, mm2.KeySyncGroupOffsetsEnabled):
		return Decision{Refusal: AgainstRecordsOnly}
	case facts.HoldsLoop && e.startsFlow(facts):
		return Decision{Refusal: RestartsLoop}
	case facts.Purpose.MayBeLeft() && e.startsFlow(facts):
		// The flow would append old records after the new ones, and could overwrite the offsets of groups that have moved.
		return Decision{OnlyIf: ProductionStillOn(facts.Source)}
	case e.Action == Set && strings.HasSuffix(e.Field, "replication.factor"):
		return judgeReplicas(e, facts)
	case e.Action == Set && e.Field == mm2.KeyHeaderConverter && e.Object.Name != checkpointConnector:
		if mm2.RejectsInsertedHeader(e.Value, "InsertHeader") {
			return unless(facts.InsertsHeader, RejectedHeader, Condition{Kind: NoInsertedHeader})
		}
	}
	return Decision{}
}

const checkpointConnector = "MirrorCheckpointConnector"

func (e Effect) turnsOn(keys ...string) bool {
	return e.Action == Set && slices.Contains(keys, e.Field) && strings.EqualFold(strings.TrimSpace(e.Value), "true")
}

func (e Effect) startsFlow(facts Facts) bool {
	return e.Action == Start || e.Action == Restart && !facts.IsRunning || e.turnsOn("enabled")
}

// judgeReplicas lets a factor be lowered, since that needs no more brokers than the present one.
func judgeReplicas(e Effect, facts Facts) Decision {
	replicas, err := strconv.Atoi(strings.TrimSpace(e.Value))
	present, _ := strconv.Atoi(strings.TrimSpace(facts.PresentValue))
	switch size := facts.Size; {
	case err != nil, replicas <= max(size.Brokers, 1):
	case size.IsCounted:
		return Decision{Refusal: TooFewBrokers}
	case replicas > present:
		return Decision{OnlyIf: Condition{Kind: EnoughBrokers, Cluster: size.Cluster, Brokers: replicas}}
	}
	return Decision{}
}

func judgeGroup(e Effect, facts Facts) Decision {
	disturbs := e.Action == Stop || e.Action == Rewind || e.Action == Delete
	switch {
	case !disturbs, e.Object.Cluster != facts.Target:
	case e.IsBelowCheckpoint && facts.CommitsCheckpoints == tristate.Yes:
		// Each sync raises an idle group to its checkpoint (KIP-545).
		return Decision{Refusal: RevertedBySync}
	case facts.Purpose.MayBeLeft():
		return Decision{OnlyIf: ProductionStillOn(facts.Source)}
	case facts.MayLiveThere:
		return Decision{OnlyIf: NotLivingOn(facts.Target, e.Object.Name)}
	case e.IsBelowCheckpoint && facts.CommitsCheckpoints == tristate.Unknown:
		return Decision{OnlyIf: Condition{Kind: NoGroupOffsetSync, Cluster: facts.Target}}
	}
	return Decision{}
}
