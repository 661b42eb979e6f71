package finding

// LintRule says how check --fix, the text of a report and diagnose treat the findings of one lint slug.
type LintRule struct {
	PropertiesEdit, JSONOrYAMLEdit AutoEdit
	Traits                         LintTraits
	// MayCause lists the problems on the running clusters that diagnose attributes to the finding. It is for a rule
	// over several settings: diagnose already knows what a wrong value of a single setting can cause.
	MayCause []Code
}

// LintRuleOf returns the row of a lint slug. Any other slug has no edits, traits or effects.
func LintRuleOf(slug Slug) LintRule { return lintRules[slug] }

// Has reports whether the rule has the trait.
func (r LintRule) Has(trait LintTraits) bool { return r.Traits&trait != 0 }

// AutoEdit is the edit that check --fix makes. A fix is automatic only if the file shows beyond doubt what was intended
// and the setting cannot work without it. Choosing a number, enabling an unset feature and choosing between two values
// for one key are left to the user.
//
// The edit is made only if diagnose/lint/trial.go finds it harmless: the key must be in tuningMinimums, or be one that
// decides behaviour and keep its effective value. A renamed key must also be marked as certain by its rule.
type AutoEdit int

const (
	NoEdit          AutoEdit = iota
	RenameKey                // to the suggested key
	Unquote                  // sets the suggested value, if only quotes differ
	CorrectCase              // sets the suggested value, if only letter case differs
	MoveComment              // from behind the value to a line of its own
	RemoveDuplicate          // removes an earlier line with the same key and value
	TrimSpace                // sets the suggested value, if only the whitespace around it differs
)

// LintTraits is a bit set. Go through all of its constants for a new slug.
type LintTraits uint

const (
	// AboutValue makes a report point at the setting's value, and not at its key.
	AboutValue LintTraits = 1 << iota
	// HarmsLater marks harm that shows only with the next topic, group, failure or failover. A flow that works now does
	// not refute it, so diagnose warns of it.
	HarmsLater
	// MayPreventStart marks an error that can keep a worker, a connector or a task from starting. diagnose shows it
	// if a connector has never written anything.
	MayPreventStart
	// FixedFirst marks a value that MirrorMaker 2 misreads or rejects. diagnose lists its fix first, because the other
	// fixes assume a valid value.
	FixedFirst
	// UnseenOnClusters marks harm that the check of the clusters with the same code cannot see yet, such as that of
	// auto.offset.reset to the next new partition. diagnose lists the finding although that check has passed.
	UnseenOnClusters
	// NarrowsFilter marks a valid pattern that matches less than was meant. diagnose warns of it if no group is left.
	NarrowsFilter
	// SuspectAsWarning lets diagnose name the setting beside an unexplained symptom even if the finding is only a
	// warning. An error needs no such trait.
	SuspectAsWarning
	// OnlyOffsets marks a rule that concerns group offsets and never records. A flow that is declared for records has no such finding.
	OnlyOffsets

	noTraits LintTraits = 0
)
