package cutover

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The IDs of the obstacles (reasons not to move groups yet) that have no finding code, and the other values of
// --accept. The comment on an Accept constant says what the operator asks for or states by passing it.
const (
	SharedTopics       = "shared-topics"
	UnreplicatedTopics = "unreplicated-topics"
	MissingTopics      = "missing-topics"
	MixedTopics        = "mixed-topics"
	LostOffsets        = "lost-offsets"
	MissingRecords     = "missing-records"
	SuspectRecords     = "suspect-records"
	UnknownReplication = "unknown-replication"
	CommitDenied       = "commit-denied"
	ApplicationACLs    = "application-acls"
	NeedsConfiguration = "needs-configuration"
	StaleState         = "stale-state"
	UnwritableHistory  = "unwritable-history"
	SyncTowardsHome    = "sync-towards-home"
	TestOutput         = "test-output"
	LostStandby        = "lost-standby"
	StarvedFlow        = "starved-flow"
	NotOnSource        = "not-on-source"
	AcceptLag          = "lag"            // do not wait for unreplicated records
	AcceptTargetWrites = "target-records" // do not wait for the target logs to stand still
	AcceptStartAtEnd   = "start-at-end"   // a partition without a commit starts after its present records
	AcceptKeepOffsets  = "keep-offsets"   // the groups have consumed up to their offsets on the target
	AcceptResumed      = "resumed"        // do not wait for groups that cannot be seen running on the target
	AcceptAlreadyMoved = "already-moved"  // the groups have failed over without cutover
	AcceptRealMove     = "real-move"      // the groups' last move was no drill
	AcceptWasDrill     = "was-drill"      // it was one: only test consumers have run on its target
	AcceptReplayed     = "replayed"       // the records that a failback has passed were produced again
	AcceptNoReplay     = "no-replay"      // they will not be
	AcceptRetired      = "retired"        // the cluster that the groups have left is gone for good
)

// namedObstacles lists the values that --accept takes besides finding codes.
var namedObstacles = []string{
	SharedTopics, UnreplicatedTopics, MissingTopics, LostOffsets, MissingRecords, UnknownReplication, CommitDenied,
	ApplicationACLs, AcceptLag, AcceptTargetWrites, AcceptStartAtEnd, AcceptKeepOffsets, AcceptResumed,
	SuspectRecords, NeedsConfiguration, StaleState, plan.AcceptOriginsDeleted, plan.AcceptStaleEpoch,
	SyncTowardsHome, TestOutput, AcceptAlreadyMoved, AcceptRealMove, AcceptWasDrill,
	plan.AcceptReadLeftBehind, plan.AcceptPassLeftBehind, AcceptReplayed, AcceptNoReplay, LostStandby, StarvedFlow,
	MixedTopics, NotOnSource, AcceptRetired,
}

// ParseObstacleID validates a value of --accept and returns its ID. It ignores case, and takes a finding code with or
// without its prefix: both "120" and "mm2d-120" return "MM2D-120".
func ParseObstacleID(text string) (string, error) {
	if name := strings.ToLower(text); slices.Contains(namedObstacles, name) {
		return name, nil
	}
	for _, c := range finding.Codes {
		if id := c.Code.String(); strings.EqualFold(text, id) || "MM2D-"+text == id {
			return id, nil
		}
	}
	if near := similarIDs(strings.ToLower(text)); len(near) > 0 {
		return "", fmt.Errorf("unknown ID; did you mean %s?", strings.Join(near, " or "))
	}
	return "", fmt.Errorf("must be the code of an obstacle, such as MM2D-120, or one of %s",
		strings.Join(namedObstacles, ", "))
}

// similarIDs offers both answers on the replay together, since they are opposites and one is easily mistyped as the other.
func similarIDs(text string) []string {
	if strings.Contains(text, "replay") {
		return []string{AcceptReplayed, AcceptNoReplay}
	}
	return finding.SimilarNames(namedObstacles, text)
}

// Options lists the options of offset translation that the cutover commands also have as flags.
var Options = []option.Option{
	option.Group, option.Topic, option.State, option.MM2Version, option.Accept, option.Fallback, option.AllowRewind,
	option.AllowSkip, option.RequireProof, option.MaxDuplicates, option.IgnoreTargetOnly, option.ReadBudget,
}
