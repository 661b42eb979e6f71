// Package translate translates consumer offsets from a Kafka topic to its replicated topic on another cluster, with any replicator. It
// compares record content, as mm2doctor translate --by-content --position does, and writes nothing.
//
// This package and formatters are the module's stable API, so its signatures use no types from the module's other packages. Its subpackages
// serve the command and may change.
package translate

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Cluster holds the connection settings of a Kafka cluster.
type Cluster struct {
	Brokers []string       // HOST:PORT, tried in order
	TLS     *tls.Config    // nil disables TLS
	SASL    sasl.Mechanism // any kafka-go mechanism; nil disables SASL
}

// Mirror is a pair of clusters, with topics replicated from Source to Target. All other fields are optional.
type Mirror struct {
	Source, Target Cluster
	// Topics maps source topics to target topics. Unlisted topics are paired by name, with or without a prefix, or by content.
	Topics map[string]string
	// Match lists the record fields to compare if the replicator transforms records: "key", "value", "headers", "timestamp".
	Match []string
	// MaxBytes limits the bytes that one call reads from both clusters; 0 means 1 GiB. Offsets not proved within the limit are not Exact.
	MaxBytes int64
	// Timeout aborts a request that makes no progress; 0 means one minute. Use the context to limit the whole call.
	Timeout time.Duration
	// StateFile names a file that mm2doctor has written with --state-out. Records that it accounts for are not read again. Each call
	// reads the file, and none changes it.
	StateFile string
}

// Position is the next record that a consumer reads. As in a Kafka commit, Offset is the last consumed offset plus 1.
type Position struct {
	Topic     string
	Partition int32
	Offset    int64
}

// String returns TOPIC:PARTITION=OFFSET.
func (p Position) String() string { return fmt.Sprintf("%s:%d=%d", p.Topic, p.Partition, p.Offset) }

// Translation is the offset at which a consumer resumes in one target partition.
type Translation struct {
	// Source is the position that was passed to Translate. If the target topic is repartitioned, a partition for which no position was
	// passed has Offset -1.
	Source Position
	// Target is where the consumer resumes on the target cluster. It skips no replicated record. Unless Exact is set, it is a lower bound.
	Target Position
	// Exact is set if a consumer starting at Target reads every unconsumed record and no duplicate, subject to EvidenceLevel.
	Exact bool
	// EvidenceLevel rates the evidence that Target skips no record: "proved", "bounded", "assumed" or "unverified".
	EvidenceLevel string
	// Assumptions describes, in English, what an "assumed" Target depends on.
	Assumptions string
	// ReReadUpTo is the maximum number of duplicates among the records replicated so far.
	ReReadUpTo int64
	// NotCopied counts records before Source that are not replicated yet. They become duplicates when they arrive.
	NotCopied int64
	// Gone counts unconsumed records that the target has already deleted, which the consumer will never read.
	Gone int64
	// Reason describes, in English, how Target was found.
	Reason string
}

// Result holds the translations of one call.
type Result struct {
	Translations []Translation // by topic and partition
	Warnings     []string      // in English; for example, that the target topic has other producers
}

// ErrNotTranslated is wrapped in the error of a call that reached both clusters but found no safe offset for a position.
var ErrNotTranslated = errors.New("not translated")

// Translate translates the positions, at most one per partition, to the target cluster. It returns all translations or an error. Each call
// opens its own connections, so concurrent calls are safe.
func (m Mirror) Translate(ctx context.Context, positions ...Position) (Result, error) {
	if len(positions) == 0 {
		return Result{}, nil
	}
	p, err := m.plan(ctx, positions)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return Result{}, err
	}
	return resultOf(p)
}

func resultOf(p *plan.Plan) (Result, error) {
	var result Result
	var failed []error
	for _, r := range p.Rows() {
		from := Position{r.Topic, r.Partition, -1}
		if r.SourceCommit != nil {
			from.Offset = r.SourceCommit.Offset
		}
		if isSafe := r.HasAcceptedOffset() && r.Skipped == 0; !isSafe {
			failed = append(failed, fmt.Errorf("%s is %w: %s", from, ErrNotTranslated, cmp.Or(r.Reason, r.Evidence)))
			continue
		}
		result.Translations = append(result.Translations, Translation{
			Source:        from,
			Target:        Position{r.TargetTopic, r.Partition, *r.TargetOffset},
			Exact:         r.Verdict == exactness.Exact,
			EvidenceLevel: string(r.Level),
			Assumptions:   plan.FormatAssumptions(r.Assumptions),
			ReReadUpTo:    r.MaxDuplicates,
			NotCopied:     r.Unreplicated,
			Gone:          r.DeletedOnTarget,
			Reason:        r.Evidence,
		})
	}
	for _, f := range p.Findings {
		if f.Severity == finding.Error {
			failed = append(failed, fmt.Errorf("%w: %s", ErrNotTranslated, f.Cause))
		}
		result.Warnings = append(result.Warnings, f.Cause)
	}
	if len(failed) > 0 {
		return Result{}, errors.Join(failed...)
	}
	return result, nil
}
