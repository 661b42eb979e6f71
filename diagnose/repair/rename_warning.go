package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const newAliasWarning = "The source connector stores its offsets under the source's alias, so after this fix it replicates " +
	"every topic again from the beginning."

// namingNow returns the policy and alias with which the source connector names target topics at this point of a trial.
func (m *flowModel) namingNow() mm2.Policy {
	valueOf := func(key, otherwise string) string {
		return m.runningSetting(flow.SourceConnectorClass, key).ValueOr(snapshot.ConfigEntry{Value: otherwise}).Value
	}
	effective := m.EffectiveReplicationPolicy()
	return mm2.NewPolicy(mm2.PolicyConfig{
		Class:        valueOf(mm2.KeyPolicyClass, effective.Class),
		Separator:    valueOf(mm2.KeySeparator, effective.Separator),
		SeparatorSet: true,
		SourceAlias:  valueOf(mm2.KeySourceAlias, m.Source),

		InternalSeparatorEnabled: !strings.EqualFold(valueOf(mm2.KeyInternalSeparator, "true"), "false"),
	}, m.PossibleReleases().Version)
}

// warnOfRenamedTopics says what a changed replication policy, separator or source alias does to the target topics. Even a
// plain restart can change them, if the user's file differs from the running MirrorMaker 2.
//
// The stored source offsets are keyed by the alias and the source partition. So a new alias replicates everything again,
// while a new policy or separator goes on at the stored offsets.
func (t *trial) warnOfRenamedTopics(before replication) {
	old, now := before.naming, t.main.namingNow()
	if old == now {
		return
	}
	example := "TOPIC"
	if replicated := before.there.passing(t.applicationTopics()); len(replicated) > 0 {
		example = replicated[0]
	}
	oldName, isOldKnown := old.FormatRemoteTopic(old.SourceAlias, example)
	newName, isNewKnown := now.FormatRemoteTopic(now.SourceAlias, example)
	var warnings []string
	switch {
	case !isOldKnown || !isNewKnown:
		warnings = []string{"This fix may rename the target topics, and their consumers would have to follow."}
	case oldName != newName:
		warnings = []string{fmt.Sprintf("This fix renames the target topics, such as %s to %s, and their consumers have to follow.", oldName, newName)}
	}
	switch {
	case old.SourceAlias != now.SourceAlias:
		t.warnings = appendSentence(t.warnings, newAliasWarning)
	case len(warnings) > 0:
		warnings = append(warnings, "A renamed topic lacks the records that were replicated so far.")
		warnings = appendSentence(warnings, t.main.staleSyncsWarning(old, now))
	}
	t.warnings = slices.Concat(warnings, t.warnings)
}

// staleSyncsWarning is for a rename that goes on at the stored offsets. Offset syncs are keyed by the source partition, and
// are discarded only if its offset goes back. So a group behind the first new one gets the old topic's offset under the
// new name. It returns "" if the offset-syncs topic is renamed too.
func (m *flowModel) staleSyncsWarning(old, now mm2.Policy) string {
	if old.InternalSeparator != now.InternalSeparator {
		return ""
	}
	return fmt.Sprintf("The old offset syncs would make groups skip records there: with this change, stop both connectors, "+
		"and delete %s on %s before they start.", m.SyncsTopic, m.SyncsCluster)
}
