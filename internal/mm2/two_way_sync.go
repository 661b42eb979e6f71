package mm2

// TwoWayOverwrite says what group offset sync can overwrite if it runs in both directions for one group (KAFKA-18995).
type TwoWayOverwrite int

const (
	// OverwritesOtherFlow means that the flows may commit in the same topics.
	OverwritesOtherFlow TwoWayOverwrite = iota
	// OverwritesOtherFlowBefore33 means that they do so only if the release is older than 3.3.0, which is unknown.
	OverwritesOtherFlowBefore33
	// OverwritesOwnReplicas means that a flow can replace only what consumers have committed in the topics that it writes,
	// and only if the group has a commit in their source topics too.
	OverwritesOwnReplicas
)

// OverwriteByTwoWaySync takes the policies of two opposite flows. With prefixes, a->b commits only in a.* on b, and those
// topics are never replicated back. From 2.7.0 to 3.2.x, b->a commits their offsets all the same, untranslated (KAFKA-12635).
func OverwriteByTwoWaySync(there, back Policy, possible TranslationGenerationSet) TwoWayOverwrite {
	switch {
	case !there.PrefixesNames() || !back.PrefixesNames(), possible == GenerationsOf(Gen24):
		return OverwritesOtherFlow
	case possible.Has(Gen24):
		return OverwritesOtherFlowBefore33
	}
	return OverwritesOwnReplicas
}
