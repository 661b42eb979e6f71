package statefile

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// LogVersion changes whenever a partition's log may have been recreated or truncated.
type LogVersion struct {
	TopicID string `json:"topicId"`
	Epoch   int32  `json:"epoch"` // of the leader
}

// IsKnown is false for the zero value, and for brokers before Kafka 2.8, which have no topic ids (KIP-516).
func (v LogVersion) IsKnown() bool { return v.TopicID != "" && v.Epoch >= 0 }

// LogMark is a log's version, and a log end offset that was read in it.
type LogMark struct {
	LogVersion
	End int64 `json:"end"`
}

// LedgerKey names the two partitions that a ledger is about.
type LedgerKey struct {
	Topic       string `json:"topic"` // on the source
	TargetTopic string `json:"targetTopic"`
	Partition   int32  `json:"partition"`
	// IsFailback is set if the records were replicated from the target topic to the source topic.
	IsFailback bool `json:"failback,omitempty"`
}

// Ledger is the stored form of a ledger.Partition, with the logs for which it was last known to be valid.
type Ledger struct {
	LedgerKey
	Source      LogMark       `json:"source"`
	Target      LogMark       `json:"target"`
	Fields      string        `json:"fields,omitempty"` // as --match takes them
	Entries     []ledgerEntry `json:"entries,omitempty"`
	Scans       []ledgerScan  `json:"scans,omitempty"`
	TargetOnly  []int64       `json:"targetOnly,omitempty"`
	Unexplained []int64       `json:"unexplained,omitempty"`
	// UnexplainedRanges has those of more than one offset.
	UnexplainedRanges []span      `json:"unexplainedRanges,omitempty"`
	Holes             []loss.Hole `json:"holes,omitempty"`
	// Consumed says how far groups had consumed the replicas of an earlier source topic with the same name.
	Consumed Consumptions `json:"consumed,omitempty"`
	// HasUnread is set if the last translation passed records that it could not afford to read.
	HasUnread bool `json:"unread,omitempty"`
}

// span is the first offset of a range, and the offset after its last.
type span [2]int64

func spanOf(r proof.Range) span       { return span{r.Start, r.End} }
func (s span) offsets() proof.Range   { return proof.Range{Start: s[0], End: s[1]} }
func (s span) follows(end int64) bool { return end <= s[0] && s[0] <= s[1] }

// ledgerEntry is the stored form of a proof.Entry.
type ledgerEntry struct {
	Reason       string `json:"is"`
	Target       span   `json:"at"`
	Source       span   `json:"from,omitzero"`
	UnreadBelow  int64  `json:"unreadBelow,omitempty"`
	Assumptions  string `json:"assumes,omitempty"`
	HasOmissions bool   `json:"omissions,omitempty"`
	IsSuspect    bool   `json:"suspect,omitempty"`
}

// ledgerScan is the stored form of a ledger.Scan.
type ledgerScan struct {
	Target     span   `json:"at"`
	Writer     string `json:"by,omitempty"` // empty if the range has no committed record
	ProducerID uint32 `json:"producerId,omitempty"`
}

var (
	reasonNames = map[proof.Reason]string{proof.Paired: "paired", proof.Compared: "compared", proof.Empty: "empty"}
	writerNames = map[proof.Writer]string{proof.Anonymous: "anonymous", proof.Transactional: "transactional", proof.Idempotent: "idempotent"}
)

func valueNamed[V comparable](names map[V]string, name string) (none V, isKnown bool) {
	for value, own := range names {
		if own == name {
			return value, true
		}
	}
	return none, false
}

// PackLedger condenses a ledger, so that its size does not depend on the length of the logs, and returns its stored form.
func PackLedger(key LedgerKey, source, target LogMark, p ledger.Partition) Ledger {
	p.Condense(0)
	l := Ledger{LedgerKey: key, Source: source, Target: target, Holes: p.Holes}
	l.Fields, l.TargetOnly = search.RecordFields(p.Fields).String(), p.TargetOnly
	for _, r := range p.Unexplained {
		if r.Len() == 1 {
			l.Unexplained = append(l.Unexplained, r.Start)
		} else {
			l.UnexplainedRanges = append(l.UnexplainedRanges, spanOf(r))
		}
	}
	for _, e := range p.Entries {
		assumptions, _ := e.Assumptions.MarshalText() // it never fails
		l.Entries = append(l.Entries, ledgerEntry{
			Reason:       reasonNames[e.Reason],
			Target:       spanOf(e.Target),
			Source:       spanOf(e.Source),
			UnreadBelow:  e.UnreadBelow,
			Assumptions:  string(assumptions),
			HasOmissions: e.HasOmissions,
			IsSuspect:    e.IsSuspect,
		})
	}
	for _, s := range p.Scans {
		scan := ledgerScan{Target: spanOf(s.Range)}
		if !s.IsEmpty {
			scan.Writer, scan.ProducerID = writerNames[s.Writer.Kind()], uint32(s.Writer-s.Writer.Kind())
		}
		l.Scans = append(l.Scans, scan)
	}
	if _, err := l.Unpack(); err != nil { // Read would refuse the whole file, on the day that its offsets are needed
		l.Entries, l.Scans = nil, nil
	}
	return l
}

// Unpack is the inverse of PackLedger. It fails for content that no ledger can have.
func (l *Ledger) Unpack() (ledger.Partition, error) {
	fields, badFields := search.ParseFields(strings.Fields(l.Fields)...)
	entries, badEntry := unpackEntries(l.Entries)
	scans, badScan := unpackScans(l.Scans)
	err := errors.Join(badFields, badEntry, badScan)
	if !slices.IsSorted(l.TargetOnly) || !slices.IsSorted(l.Unexplained) {
		err = errors.New("its offsets do not ascend")
	}
	if err != nil {
		return ledger.Partition{}, fmt.Errorf("the ledger of %s-%d: %w", l.TargetTopic, l.Partition, err)
	}
	unexplained := ledger.RangesAt(l.Unexplained...)
	for _, s := range l.UnexplainedRanges {
		unexplained = unexplained.With(s.offsets())
	}
	return ledger.Partition{
		Fields:      uint8(fields),
		Entries:     entries,
		Scans:       scans,
		TargetOnly:  l.TargetOnly,
		Unexplained: unexplained,
		Holes:       l.Holes,
	}, nil
}

func unpackEntries(stored []ledgerEntry) (entries []proof.Entry, _ error) {
	var end int64
	for _, s := range stored {
		reason, isKnown := valueNamed(reasonNames, s.Reason)
		claim := proof.Claim{
			Target:      s.Target.offsets(),
			Source:      s.Source.offsets(),
			Reason:      reason,
			Assumptions: assumptionsNamed(s.Assumptions),
			IsSuspect:   s.IsSuspect,
		}
		lacksOrigins := reason == proof.Paired && claim.Source.Len() < claim.Target.Len()
		if !isKnown || !s.Target.follows(end) || !s.Source.follows(0) || lacksOrigins {
			return nil, fmt.Errorf("the entry at offset %d is invalid or out of order", claim.Target.Start)
		}
		entries, end = append(entries, proof.Entry{Claim: claim, UnreadBelow: s.UnreadBelow, HasOmissions: s.HasOmissions}), claim.Target.End
	}
	return slices.Clip(entries), nil
}

// assumptionsNamed keeps an entry assumed even if only a later release knows the assumption.
func assumptionsNamed(names string) (a proof.Assumptions) {
	if names == "" {
		return 0
	}
	if err := a.UnmarshalText([]byte(names)); err != nil || bits.OnesCount32(uint32(a)) <= strings.Count(names, ",") {
		a |= proof.AssumeStoredLevelRight
	}
	return a
}

func unpackScans(stored []ledgerScan) (scans ledger.Scans, _ error) {
	var end int64
	for _, s := range stored {
		writer, isKnown := valueNamed(writerNames, s.Writer)
		if writer == proof.Idempotent {
			writer = proof.WriterOf(int64(s.ProducerID), false)
		}
		scan := ledger.Scan{Range: s.Target.offsets(), Writer: writer, IsEmpty: s.Writer == ""}
		if !isKnown && !scan.IsEmpty || !s.Target.follows(end) {
			return nil, fmt.Errorf("the scan at offset %d is invalid or out of order", scan.Start)
		}
		scans, end = append(scans, scan), scan.End
	}
	return slices.Clip(scans), nil
}
