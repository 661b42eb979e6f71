package flow

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// GroupTypesIncompatible reports whether consumers of group type src cannot join an existing target group of type dst. Brokers convert an
// empty group between classic and consumer (KIP-848) and, from 4.2 on, between classic and streams (KIP-1071). They never convert between
// consumer and streams, or to or from a share group (KIP-932).
func GroupTypesIncompatible(src, dst kafka.GroupType, targetVersion string) bool {
	pair := func(a, b kafka.GroupType) bool { return src == a && dst == b || src == b && dst == a }
	switch {
	case src == dst:
		return false
	case src == kafka.TypeShare || dst == kafka.TypeShare:
		return true
	case pair(kafka.TypeConsumer, kafka.TypeStreams):
		return true
	}
	return pair(kafka.TypeClassic, kafka.TypeStreams) && strings.HasPrefix(targetVersion, "4.1")
}

// CannotDescribeGroupType reports whether MirrorMaker 2's admin client fails on groups of type t: always on streams groups, and before
// 3.8.0 on new-protocol consumer groups (KIP-848). While such a target group is empty, its offsets are committed again at every interval.
func (f *Flow) CannotDescribeGroupType(t kafka.GroupType) tristate.Value {
	switch {
	case t == kafka.TypeStreams:
		return tristate.Yes
	case t != kafka.TypeConsumer:
		return tristate.No
	case !f.PossibleReleases().Version.IsZero():
		return tristate.Of(f.PossibleReleases().Version.Before(3, 8, 0))
	case !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen371): // every possible release is older than 3.7.1
		return tristate.Yes
	}
	return tristate.Unknown
}

// IsStreamsApplication reports whether a source group is a Kafka Streams application, judging by its committed offsets
// and its members' client IDs.
func (f *Flow) IsStreamsApplication(id string) bool {
	group := f.Src.Group(id)
	if group == nil {
		return false
	}
	return slices.ContainsFunc(group.Offsets.ValueOr(nil), func(o snapshot.CommittedOffset) bool {
		return kafka.IsStreamsMetadata(o.Metadata) || kafka.IsRepartitionTopic(o.Topic, id)
	}) || slices.ContainsFunc(group.Members.ValueOr(nil), func(m snapshot.Member) bool { return strings.Contains(m.ClientID, "-StreamThread-") })
}
