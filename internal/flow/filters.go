package flow

import (
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// FilterDecision says whether a topic or group name passes a connector's include and exclude lists, and why.
type FilterDecision struct {
	Known     bool
	Passes    bool
	Excluded  bool                 // matched the exclude list, as opposed to missing the include list
	Pattern   string               // the list entry that matched
	Entry     snapshot.ConfigEntry // the include or exclude setting that determined Passes
	why       string               // why the result is unknown
	connector int                  // index of the deciding connector in PerConnector
}

// IsIncluded reports whether the name is known to pass the filter. If the filter is unknown, so is the answer, and both
// IsIncluded and IsExcluded are false.
func (d FilterDecision) IsIncluded() bool { return d.Known && d.Passes }

// IsExcluded reports whether the name is known not to pass the filter.
func (d FilterDecision) IsExcluded() bool { return d.Known && !d.Passes }

// ExclusionReason explains why the filter rejected a name. what is "group id" or "topic name".
func (d FilterDecision) ExclusionReason(what string) string {
	if d.Excluded {
		s := "`" + d.Entry.Key + "` (" + ConfigOrigin(d.Entry) + ") excludes this " + what +
			" with the pattern `" + d.Pattern + "`"
		if d.Entry.Default {
			s = "the default value of `" + d.Entry.Key + "` excludes this " + what +
				" with the pattern `" + d.Pattern + "`"
		}
		return s
	}
	const longestQuotedList = 60 // the fix shows a longer one
	setting := d.Entry.Key
	if len(d.Entry.Value) <= longestQuotedList {
		setting += " = " + d.Entry.Value
	}
	return "`" + setting + "` (" + ConfigOrigin(d.Entry) + ") has no pattern that matches the whole " + what
}

type filters struct {
	compiled        map[[2]string][]*compiledFilter  // one for each connector of a class
	olderExclusions map[string]*lazy[FilterDecision] // by topic
	sourceTopics    map[string]*FilterDecision       // cache of SourceTopicFilterDecision
}

// maxCachedDecisions limits each filter's cache. Caching pays off because every check filters the same groups and topics again.
const maxCachedDecisions = 100_000

type compiledFilter struct {
	include, exclude snapshot.ConfigEntry
	filter           *mm2.Filter
	includeList      *mm2.Filter // without the exclusions
	why              string
	decisions        map[string]FilterDecision
}

func newFilters() filters {
	return filters{
		compiled:        map[[2]string][]*compiledFilter{},
		olderExclusions: map[string]*lazy[FilterDecision]{},
		sourceTopics:    map[string]*FilterDecision{},
	}
}

// applyFilter returns the decision of the connector that comes closest to passing the name.
func (f *Flow) applyFilter(connector, include, exclude, name string) FilterDecision {
	each := f.compiledFilters(connector, include, exclude)
	best := 0
	for i := 1; i < len(each); i++ {
		if each[i].closeness(name) > each[best].closeness(name) {
			best = i
		}
	}
	d := each[best].decide(name)
	d.connector = best
	return d
}

func (f *Flow) compiledFilters(connector, include, exclude string) []*compiledFilter {
	key := [2]string{connector, include}
	each := f.filters.compiled[key]
	if each == nil {
		for _, own := range f.Settings().ofEach(connector) {
			each = append(each, f.compileFilter(own, connector, include, exclude))
		}
		f.filters.compiled[key] = each
	}
	return each
}

// closeness says how close a filter comes to passing a name.
type closeness int

const (
	notListed closeness = iota
	listedButExcluded
	mayPass
	passes
)

func (c *compiledFilter) closeness(name string) closeness {
	switch d := c.decide(name); {
	case !d.Known:
		return mayPass
	case d.Passes:
		return passes
	case d.Excluded && c.lists(name):
		return listedButExcluded
	}
	return notListed
}

func (c *compiledFilter) lists(name string) bool {
	return c.includeList != nil && c.includeList.Decide(name).Passes()
}

func (c *compiledFilter) decide(name string) FilterDecision {
	if c.filter == nil {
		return FilterDecision{why: c.why}
	}
	if d, ok := c.decisions[name]; ok {
		return d
	}
	d := c.filter.Decide(name)
	out := FilterDecision{Known: d.Verdict != mm2.Unknown, Passes: d.Passes(), why: d.Why, Pattern: d.Pattern, Entry: c.include}
	if d.Verdict == mm2.Excluded {
		out.Excluded, out.Entry = true, c.exclude
	}
	if len(c.decisions) < maxCachedDecisions {
		c.decisions[name] = out
	}
	return out
}

func (f *Flow) compileFilter(own Settings, connector, include, exclude string) *compiledFilter {
	inc, exc := own.Get(connector, include), own.Get(connector, exclude)
	// Up to 3.9, the older name applies unless the newer one is set (KAFKA-17529).
	legacy, version := own.Get(connector, LegacyKeyNames[exclude]), f.PossibleReleases().Version
	setsOnlyLegacy := exc.OrZero().Default && legacy.Known() && !legacy.OrZero().Default
	if exc.Absent() || setsOnlyLegacy && !version.IsZero() && version.Before(4, 0, 0) {
		exc = legacy
	}
	c := &compiledFilter{
		include:   inc.ValueOr(snapshot.ConfigEntry{}),
		exclude:   exc.ValueOr(snapshot.ConfigEntry{}),
		decisions: map[string]FilterDecision{},
	}
	if !inc.Known() || !exc.Known() {
		c.why = inc.Reason().String()
		return c
	}
	c.includeList, _ = mm2.NewFilter(c.include.Value, "", false) // the whole filter fails for the same reason
	var err error
	if c.filter, err = mm2.NewFilter(c.include.Value, c.exclude.Value, c.exclude.Default); err != nil {
		c.filter, c.why = nil, err.Error()
	}
	return c
}

func (f *Flow) GroupFilterDecision(group string) FilterDecision {
	return f.applyFilter(CheckpointConnectorClass, mm2.KeyGroups, mm2.KeyGroupsExclude, group)
}

// CheckpointTopicFilterDecision applies the checkpoint connector's topics and topics.exclude settings. Internal topics and cycles are not considered.
//
// A flow without a checkpoint connector has no such settings. A topic that its source connector does not replicate is
// then excluded, since no offset for it could be translated.
func (f *Flow) CheckpointTopicFilterDecision(topic string) FilterDecision {
	settings := f.Settings()
	hasCheckpointSettings := len(ConnectorConfig(settings.Running, CheckpointConnectorClass)) > 0 ||
		len(ConnectorConfig(settings.Configured, CheckpointConnectorClass)) > 0
	if !hasCheckpointSettings {
		if d := f.SourceTopicFilterDecision(topic); d.IsExcluded() {
			return d
		}
	}
	return f.applyCheckpointTopicFilter(topic)
}

func (f *Flow) applyCheckpointTopicFilter(topic string) FilterDecision {
	return f.applyOlderDefaultExclude(topic, f.applyFilter(CheckpointConnectorClass, mm2.KeyTopics, mm2.KeyTopicsExclude, topic))
}

// SourceTopicFilterDecision applies topics and topics.exclude. A topic passes if it does so in any source connector.
// Internal topics and cycles are not considered.
func (f *Flow) SourceTopicFilterDecision(topic string) FilterDecision {
	d := f.filters.sourceTopics[topic]
	if d == nil {
		d = new(f.applyOlderDefaultExclude(topic, f.applyFilter(SourceConnectorClass, mm2.KeyTopics, mm2.KeyTopicsExclude, topic)))
		f.filters.sourceTopics[topic] = d
	}
	return *d
}

// IsExcludedUnintentionally reports whether `topics` includes an application's topic, but the default of topics.exclude keeps it off the
// target. The user did not choose that.
func (row GroupPartition) IsExcludedUnintentionally() bool {
	f, topic := row.Flow, row.Topic
	if d := f.SourceTopicFilterDecision(topic); !d.Excluded || !d.Entry.Default || f.IsKafkaOrMM2InternalTopic(topic) {
		return false
	}
	if row.SourceTopic().Absent() || row.TargetTopic().Known() {
		return false
	}
	each := f.compiledFilters(SourceConnectorClass, mm2.KeyTopics, mm2.KeyTopicsExclude)
	return each[f.SourceTopicFilterDecision(topic).connector].lists(topic)
}

var olderTopicFilter = sync.OnceValues(func() (*mm2.Filter, error) {
	return mm2.NewFilter(".*", mm2.DefaultTopicsExclude(mm2.V(3, 9, 1)), true)
})

// applyOlderDefaultExclude corrects the filter decision d when the release is unknown. Up to 3.9 (KIP-1074), the default topics.exclude
// also matches names ending in .internal or -internal. If such a topic is missing on the target, mm2doctor assumes that it was excluded.
func (f *Flow) applyOlderDefaultExclude(topic string, d FilterDecision) FilterDecision {
	if !d.Known || !d.Passes || !f.PossibleReleases().Version.IsZero() {
		return d
	}
	corrected := f.filters.olderExclusions[topic]
	if corrected == nil {
		corrected = new(lazy[FilterDecision])
		f.filters.olderExclusions[topic] = corrected
	}
	if older := corrected.get(func() FilterDecision { return f.olderDefaultExclusion(topic) }); older.Excluded {
		excluded := *older
		excluded.connector = d.connector
		return excluded
	}
	return d
}

// olderDefaultExclusion returns an "excluded" decision if the topic is missing on the target, and matches the default
// that topics.exclude had up to 3.9. Otherwise it returns the zero value.
func (f *Flow) olderDefaultExclusion(topic string) (d FilterDecision) {
	exc, st := f.Settings().Get(CheckpointConnectorClass, mm2.KeyTopicsExclude).Get()
	if st != snapshot.Known || !exc.Default || f.Dst.Topic(f.TargetTopicName(topic)) != nil {
		return d
	}
	older, err := olderTopicFilter()
	if err != nil {
		return d
	}
	if o := older.Decide(topic); o.Verdict == mm2.Excluded {
		return FilterDecision{Known: true, Excluded: true, Pattern: o.Pattern, Entry: exc}
	}
	return d
}

// AlmostMatchesFilter reports whether a pattern in the list differs from name only in case, or is a prefix of it. MirrorMaker 2 matches whole names
// and is case-sensitive.
func AlmostMatchesFilter(list, name string) bool {
	for p := range strings.SplitSeq(list, ",") {
		p = strings.TrimSpace(p)
		if p == "" {
			continue
		}
		p = strings.TrimSuffix(p, "*") // "bill*" was probably meant as a glob
		if strings.EqualFold(p, name) || len(p) > 2 && strings.HasPrefix(name, p) && hasNoRegexSyntax(p) {
			return true
		}
	}
	return false
}

func hasNoRegexSyntax(p string) bool { return !strings.ContainsAny(p, `*+?()[]{}|^$\`) }

// IsReplicatedTopic reports whether the source connector is known to replicate the topic. It is false for internal
// topics.
func (f *Flow) IsReplicatedTopic(topic string) bool {
	if f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic) || f.IsReplicatedFromTarget(topic) {
		return false
	}
	if d := f.SourceTopicFilterDecision(topic); d.Known {
		return d.Passes
	}
	return f.ResolveGroupPartition("", topic, 0).SyncSummary().Known()
}

func (f *Flow) IsExcludedByUser(group string) bool {
	d := f.GroupFilterDecision(group)
	return d.IsExcluded() && !d.Entry.Default
}
