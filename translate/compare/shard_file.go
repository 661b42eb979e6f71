package compare

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// ReadShardReport reads the JSON result of one shard, and checks that it is consistent.
func ReadShardReport(in io.Reader) (*Report, error) {
	text, err := limit.Shard.ReadAll("", in)
	if err != nil {
		return nil, err
	}
	decoder, r := json.NewDecoder(bytes.NewReader(text)), new(Report)
	err = decoder.Decode(r)
	_, afterEnd := decoder.Token()
	_, isSyntax := errors.AsType[*json.SyntaxError](err)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("it is empty or truncated; run this shard again")
	case isSyntax:
		return nil, errors.New("it is not valid JSON; write each shard's result with -o json=FILE")
	case r.Command != "compare":
		return nil, errors.New("it is not a result of mm2doctor compare")
	case r.SchemaVersion != 1:
		return nil, fmt.Errorf("it has schema version %d; merge it with the release that wrote it", r.SchemaVersion)
	case err != nil:
		return nil, fmt.Errorf("it is damaged: %w", err)
	case afterEnd != io.EOF:
		return nil, errors.New("it has more data after the result; give each shard its own file")
	case r.Shard == nil:
		return nil, errors.New("it is not the result of a run with --shard")
	}
	if err := r.checkShard(); err != nil {
		return nil, fmt.Errorf("it is damaged: %w; run this shard again", err)
	}
	return r, nil
}

func (r *Report) checkShard() error {
	if !r.Shard.isValid() {
		return fmt.Errorf("there is no shard %s", r.Shard)
	}
	derived, seen := emptyReport(), map[string]bool{}
	for _, t := range r.Topics {
		count, isSelected := r.Shard.PartitionCounts[t.Topic]
		if !isSelected || seen[t.Topic] || !t.isConsistent(count, r.Allowed) {
			return fmt.Errorf("the result for topic %q is inconsistent", t.Topic)
		}
		seen[t.Topic] = true
		derived.addTopic(t)
	}
	for _, why := range r.InconclusiveReasons {
		derived.MarkInconclusive(why)
	}
	if derived.Verdict != r.Verdict || !maps.Equal(derived.Counts, r.Counts) {
		return errors.New("its verdict or counts do not match its topics")
	}
	return nil
}

func (t *TopicResult) isConsistent(partitionCount int, allowed []RecordStatus) bool {
	sum, previous := RecordCounts{}, int32(-1)
	for _, p := range t.Partitions {
		if p.Partition <= previous || int(p.Partition) >= partitionCount || !p.Counts.isValid() {
			return false
		}
		sum.add(p.Counts)
		previous = p.Partition
	}
	isInvalid := func(r RecordRange) bool {
		return cmp.Or(r.Source, r.Target) == nil || !slices.Contains(listedStatuses, r.Status)
	}
	return maps.Equal(sum, t.Counts) && t.Verdict == t.verdict(allowed) && !slices.ContainsFunc(t.RecordRanges, isInvalid)
}

func (c RecordCounts) isValid() bool {
	for status, n := range c {
		isKnown := status == Same || slices.Contains(listedStatuses, status) || slices.Contains(RetentionOrCompactionStatuses, status)
		if !isKnown || n < 0 {
			return false
		}
	}
	return true
}
