package finding

// LintRule says how the text of a report and diagnose treat the findings of one lint slug.
type LintRule struct {
	Traits LintTraits
	// MayCause lists the problems on the running clusters that diagnose attributes to the finding. It is for a rule
	// over several settings: diagnose already knows what a wrong value of a single setting can cause.
	MayCause []Code
}

// LintRuleOf returns the row of a lint slug. Any other slug has no traits or effects.
func LintRuleOf(slug Slug) LintRule { return lintRules[slug] }

// Has reports whether the rule has the trait.
func (r LintRule) Has(trait LintTraits) bool { return r.Traits&trait != 0 }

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
	// Correction marks a slip in writing a line. Nobody expects its fix to change a flow, so the advice warns if it does.
	Correction

	noTraits LintTraits = 0
)
