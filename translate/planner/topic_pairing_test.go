package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// sample returns a target topic whose records all match, unless edit changes that.
func sample(name string, edit func(*planner.SampledTargetTopic)) planner.SampledTargetTopic {
	var c planner.SampledTargetTopic
	c.Topic, c.PairedBy, c.PreservedFields = name, search.PairedByContent, search.FieldKey|search.FieldValue
	c.SourceRecords, c.TargetRecords, c.MatchingRecords = 20, 20, 20
	if edit != nil {
		edit(&c)
	}
	return c
}

func byContent(candidates ...planner.SampledTargetTopic) planner.Selection {
	return planner.Selection{NoMirrorMaker: true, TargetCandidates: planner.TargetCandidates{"orders": candidates}}
}

func TestTopicPairingRefusals(t *testing.T) {
	type candidate = planner.SampledTargetTopic
	paired := func(edit func(*candidate)) planner.Selection { return byContent(sample("a.orders", edit)) }
	unmatched := func(match search.TopicMatch) planner.Selection {
		return paired(func(c *candidate) { c.TopicMatch = match })
	}
	failed := func(failure planner.ReadFailure) planner.Selection {
		return paired(func(c *candidate) { c.Failure = &failure })
	}
	different := unmatched(search.TopicMatch{SourceRecords: 20, TargetRecords: 20, MatchingRecords: 1})
	repartitioned := paired(func(c *candidate) { c.IsRepartitioned = true })
	mayHaveMoved := matching(func(m *search.Translation) {
		m.Verdict, m.Misplaced = search.Unverified, search.MaybeInOtherPartition
	})
	moved := exactly(400)
	moved.Misplaced = search.FoundInOtherPartition
	twoGroups := paired(nil)
	twoGroups.Groups = []string{"payments", "auditors"}

	checkScenarios(t, []scenario{
		{name: "no target topic at all", sel: byContent(), says: "no target topic for orders was found"},
		{
			name:    "no target topic for one of two topics",
			changes: changes{readsAudit},
			sel:     paired(nil),
			says:    "no target topic for audit was found",
		},
		{
			name:    "no target topic for one of two named groups",
			changes: changes{group(onA, "auditors", offsets(at("audit", 0, 5)))},
			sel:     twoGroups,
			says:    "if it has a target topic, specify it",
		},
		{
			name: "unreadable topics",
			sel:  byContent(candidate{UnreadableTopics: []string{"private"}}),
			says: "the search could not read private",
		},
		{
			name: "sample failed",
			sel:  failed(planner.ReadFailure{Reason: "no answer"}),
			says: "some requests to a cluster failed",
		},
		{
			name: "sample denied",
			sel:  failed(planner.ReadFailure{Reason: "not authorized", Denied: true}),
			says: "grant mm2doctor's user permission",
		},
		{
			name: "sample in an old format",
			sel:  failed(planner.ReadFailure{Reason: "message format v1", OldFormat: true}),
			says: "cannot determine whether a.orders on b",
		},
		{
			name: "sample over the budget",
			sel:  failed(planner.ReadFailure{Reason: "the budget ran out", OverBudget: true}),
			says: "plan fewer topics at a time",
		},
		{
			name: "few of the records",
			sel:  paired(func(c *candidate) { c.LacksMostSourceRecords = true }),
			says: "like a retry or dead-letter topic",
		},
		{
			name: "two target topics",
			sel:  byContent(sample("a.orders", nil), sample("copy", nil)),
			says: "both a.orders and copy",
		},
		{
			name: "older records on the target",
			sel:  paired(func(c *candidate) { c.IsTargetOlder = true }),
			says: "are older than the same records",
		},
		{
			name: "newer records on the target",
			sel:  paired(func(c *candidate) { c.IsTargetAhead = true }),
			says: "b has newer records than a",
		},
		{
			name: "changed values",
			sel:  unmatched(search.TopicMatch{SourceRecords: 20, TargetRecords: 20, MatchingFields: search.FieldKey}),
			says: "use --match key",
		},
		{
			name: "only keys compared",
			sel:  paired(func(c *candidate) { c.PreservedFields = search.FieldKey }),
			says: "only key compared",
		},
		{
			name: "empty target topic",
			sel:  unmatched(search.TopicMatch{SourceRecords: 20}),
			says: "wait until the replicator has written",
		},
		{
			name: "empty source topic",
			sel:  unmatched(search.TopicMatch{TargetRecords: 20}),
			says: "orders contains no records on a",
		},
		{name: "both topics empty", sel: unmatched(search.TopicMatch{}), says: `orders-1 to "a.orders"`},
		{name: "different records", sel: different, says: "1 of 20 sampled records match"},
		{
			name:    "different records, with a fallback",
			changes: changes{drop(onB, "payments")},
			sel:     withOptions(different, fromEarliest),
			says:    "--fallback earliest: there is no proof",
		},
		{
			name:    "no target partition",
			changes: changes{commits(onA, at("orders", 7, 3)), commits(onB)},
			sel:     paired(nil),
			says:    "add the partition to the target topic",
		},
		{name: "offset not found", sel: paired(nil), lookup: notMatched, says: "cannot be translated"},
		{
			name:   "same offsets, and a lag",
			sel:    paired(func(c *candidate) { c.PreservesOffsets = true }),
			lookup: notReplicated,
			says:   "ends below the committed offset",
		},
		{
			name:   "repartitioned",
			sel:    repartitioned,
			lookup: answering(planner.TranslationResult{RecordMatch: &moved}),
			says:   "are in different partitions on b",
		},
		{
			name:   "repartitioned, and not read",
			sel:    repartitioned,
			lookup: failing(planner.ReadFailure{Reason: "no answer"}),
			says:   "the location of the unconsumed records",
		},
		{
			name:    "records of another partition have moved",
			changes: changes{commits(onA, at("orders", 0, 998400), at("orders", 1, 400))},
			sel:     paired(nil),
			lookup:  only(planner.TranslationResult{Target: log500, RecordMatch: &moved}),
			says:    "may be skipped in a.orders-0",
		},
		{name: "records may have moved", sel: paired(nil), lookup: mayHaveMoved, says: "finds no moved records"},
		{
			name:   "records may have moved, and skipping is allowed",
			sel:    withOptions(paired(nil), allowSkip),
			lookup: mayHaveMoved,
			says:   "may have been replicated to a different partition",
		},
	})
}
