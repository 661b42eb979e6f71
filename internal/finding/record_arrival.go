package finding

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// RecordArrival says whether the records of a flow reach its target, whether or not a group consumes them.
type RecordArrival struct {
	Target string       `json:"target"`
	State  ArrivalState `json:"state"`
	// Why gives the reason for ArrivalUnknown.
	Why ArrivalDoubt `json:"why,omitzero"`

	// Topics and Partitions count what the flow replicates. They say nothing if the source's topics are unknown.
	Topics            int `json:"topics,omitempty"`
	Partitions        int `json:"partitions,omitempty"`
	StalledPartitions int `json:"stalledPartitions,omitempty"`
	GrowingPartitions int `json:"growingPartitions,omitempty"`
	UnknownPartitions int `json:"unknownPartitions,omitempty"`

	// LagRecords counts the unreplicated records, and LagAgeMs is how long the oldest has waited. Both are lower bounds
	// if some partition is unknown.
	LagRecords snapshot.Fact[int64] `json:"lagRecords,omitzero"`
	LagAgeMs   snapshot.Fact[int64] `json:"lagAgeMs,omitzero"`

	// Missing counts the records in gaps, also in those that the operator has accepted. It is nil if no gap was found.
	Missing    *CountRange  `json:"missing,omitempty"`
	NotCounted []NotCounted `json:"notCounted,omitempty"`
	// WithheldTopics match `topics`, but are not replicated, because their names look internal.
	WithheldTopics []string `json:"withheldTopics,omitempty"`
}

// ArrivalState is about new records. A gap of the past does not change it.
type ArrivalState string

const (
	// ArrivalSeen means that every partition is caught up or advances. It is the only state of a healthy flow.
	ArrivalSeen    ArrivalState = "arriving"
	ArrivalUnknown ArrivalState = "unknown"
	ArrivalStalled ArrivalState = "stalled"
	// ArrivalGrowing means that records arrive, but the lag keeps growing.
	ArrivalGrowing ArrivalState = "growing"
	// ArrivalStopped means that the source connector does not run, although no record may wait yet.
	ArrivalStopped ArrivalState = "stopped"
)

// NotCounted describes source offsets that have no replica, and need not have held a record that should have one.
type NotCounted struct {
	Reason     NotCountedReason `json:"reason"`
	Partitions int              `json:"partitions"`
	Offsets    int64            `json:"offsets,omitempty"` // omitted if unknown
}

// NotCountedReason says what may explain such offsets.
type NotCountedReason string

const (
	MayBeMarkers          NotCountedReason = "transaction-markers"
	MayBeAborted          NotCountedReason = "aborted-records"
	MayBeCompacted        NotCountedReason = "compaction"
	MayBeFiltered         NotCountedReason = "transform"
	MayBePurged           NotCountedReason = "repartition-topic"
	MayPrecedeReplication NotCountedReason = "before-oldest-sync"
	MayBeOfFailover       NotCountedReason = "failover"
	MayBeReplicatedAgain  NotCountedReason = "rewind"
	MayBeRecreated        NotCountedReason = "recreated-topic"
	SettingsUnknown       NotCountedReason = "unknown-settings"
	NoUsableSyncs         NotCountedReason = "no-offset-syncs"
)

var notCountedPhrases = map[NotCountedReason]string{
	MayBeMarkers:          "that may be transaction markers",
	MayBeAborted:          "that may be transaction markers or aborted records",
	MayBeCompacted:        "that compaction may have removed",
	MayBeFiltered:         "that a transform may have dropped",
	MayBePurged:           "that Kafka Streams may have purged",
	MayPrecedeReplication: "from before the oldest offset sync",
	MayBeOfFailover:       "that a failover or failback explains",
	MayBeReplicatedAgain:  "that may have been replicated before or after a rewind",
	MayBeRecreated:        "whose topic may have been recreated or truncated",
	SettingsUnknown:       "that unread settings may explain",
	NoUsableSyncs:         "without usable offset syncs",
}

func (n NotCounted) String() string {
	if n.Offsets == 0 {
		return "any gaps in " + CountWithNoun(n.Partitions, "partition") + " " + notCountedPhrases[n.Reason]
	}
	return CountWithNoun(n.Offsets, "offset") + " " + notCountedPhrases[n.Reason]
}

// Headline returns a clause such as "the records of all 12 partitions arrive on b".
func (a RecordArrival) Headline() string {
	switch {
	case a.State == ArrivalStopped:
		return "replication to " + a.Target + " has stopped"
	case a.State == ArrivalStalled:
		return fmt.Sprintf("the records of %s do not arrive on %s", a.share(a.StalledPartitions), a.Target)
	case a.State == ArrivalGrowing:
		return fmt.Sprintf("the replication lag of %s keeps growing", a.share(a.GrowingPartitions))
	case a.State == ArrivalUnknown && a.UnknownPartitions > 0:
		return fmt.Sprintf("it is unknown whether the records of %s arrive on %s", a.share(a.UnknownPartitions), a.Target)
	case a.State == ArrivalUnknown:
		return "it is unknown whether records arrive on " + a.Target
	case a.Missing != nil:
		return fmt.Sprintf("new records of %s arrive on %s", a.share(a.Partitions), a.Target)
	}
	return fmt.Sprintf("the records of %s arrive on %s", a.share(a.Partitions), a.Target)
}

func (a RecordArrival) share(partitions int) string {
	switch {
	case a.Partitions == 1:
		return "1 partition"
	case partitions == a.Partitions:
		return "all " + CountWithNoun(partitions, "partition")
	}
	return FormatCount(partitions) + " of " + CountWithNoun(a.Partitions, "partition")
}

// Detail returns the numbers for the headline, such as "replication lag 4,800 records; not counted: ...". It may be empty.
func (a RecordArrival) Detail() string {
	var parts []string
	if a.LagRecords.Known() {
		parts = append(parts, a.DescribeLag())
	}
	if a.Missing != nil {
		parts = append(parts, "gaps of "+a.Missing.WithNoun("record"))
	}
	if a.Why.Reason != NoDoubt {
		parts = append(parts, a.Why.String())
	}
	if names := a.describeNotCounted(); len(names) > 0 {
		parts = append(parts, "not counted: "+strings.Join(names, ", "))
	}
	return strings.Join(parts, "; ")
}

func (a RecordArrival) describeNotCounted() (names []string) {
	if n := len(a.WithheldTopics); n == 1 {
		names = append(names, "topic "+a.WithheldTopics[0]+" that is not replicated because its name looks internal")
	} else if n > 1 {
		names = append(names, fmt.Sprintf("%s such as %s that are not replicated because their names look internal",
			CountWithNoun(n, "topic"), a.WithheldTopics[0]))
	}
	for _, n := range a.NotCounted {
		names = append(names, n.String())
	}
	return names
}

func (a RecordArrival) DescribeLag() string {
	records := a.LagRecords.OrZero()
	text := "replication lag " + CountWithNoun(records, "record")
	if ageMs := a.LagAgeMs.OrZero(); records > 0 && ageMs >= 1000 {
		text += ", the oldest from " + FormatAge(ageMs) + " ago"
	}
	return text
}
