package situation

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Access is what the clusters show of the permissions that a move and its applications need.
type Access struct {
	// Source is nil if it is lost, and the state file lacks its ACLs.
	Source, Target *flow.Cluster
	// DeniedGroups and DeniedTopics are those on which mm2doctor lacks READ on the target, which a commit needs. OwnAccessError is
	// set if the target could not be asked.
	DeniedGroups, DeniedTopics []string
	OwnAccessError             error
	// Tools are the principals of mm2doctor and MirrorMaker 2, with "" for an unknown one.
	Tools []string
	// HasNoTransactions has the source topics in which the brokers know of no transactional producer.
	HasNoTransactions map[string]bool
}

// PlanFacts is what must be known beside a plan to judge it, and to say how to remove its obstacles.
type PlanFacts struct {
	// SyncingFlow is the flow from the source as it is now. It is read only if it may overwrite the plan's offsets.
	SyncingFlow *flow.Flow
	// AbsentTopics are those of the plan that no group in it consumes, and that their producers would not find on the target.
	AbsentTopics    []string
	CreatesOnDemand bool // the target's brokers create topics; read only if there are AbsentTopics
	// Target says how a command reaches the target, and Settings has "key=value" by replicated topic. Both are read only if
	// topics must be created.
	Target   snapshot.Cluster
	Settings map[string][]string
}

// ReturnFlow says whether a failback needs a flow that replicates back the records produced since the previous move.
type ReturnFlow struct {
	IsNeeded bool // the topics have such records
	// Fault is set if no flow replicates them, and says how to set one up. The other fields are set only with it.
	Fault           *finding.Finding
	Topics          []string
	HasStartOffsets bool
	ToCreate        *snapshot.Flow // nil unless the flow must be deployed outside the input
	// GrownTopics have grown on the previous move's source after their producers were stopped.
	GrownTopics []string
}

// UnappliedSpec is a sign that the Strimzi operator has not applied the KafkaMirrorMaker2 resource of a flow.
type UnappliedSpec struct {
	Flow *flow.Flow
	Sign conf.UnappliedSpec
}
