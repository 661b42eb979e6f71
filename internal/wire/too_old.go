package wire

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// oldFormatError is a record in message format v0 or v1. An upgrade of the brokers does not convert such records.
type oldFormatError struct {
	offset int64
	format byte
}

func (e oldFormatError) Error() string {
	return fmt.Sprintf("the batch at offset %d has record format %d from Kafka before 0.11, which is too old for mm2doctor to read", e.offset, e.format)
}

// IsOldFormat reports whether records could not be read because of their format, so that trying again does not help.
func IsOldFormat(err error) bool { return errors.As(err, new(oldFormatError)) }

// batchError classifies the error of decoding a record batch.
func batchError(err error) error {
	if IsOldFormat(err) {
		return err
	}
	return corruptBatchError{err}
}

var errOldMetadata = fmt.Errorf("the Metadata request: %w", errUnsupported)

// offersOnlyOlder is false for a request that is not offered at all, as Metadata is not by a KRaft controller.
func offersOnlyOlder(versions map[int16][2]int16, key kmsg.Key) bool {
	offered, isOffered := versions[key.Int16()]
	return isOffered && offered[1] < versionRangeOf(key.Int16()).lo
}

// setTooOld describes a broker that answers, but lacks a request without which nothing can be read.
func (e *InitialConnectionError) setTooOld(release, lacks string) {
	e.Code = ConnectTooOld
	e.Cause = fmt.Sprintf("the broker answers, but is too old for mm2doctor: it lacks %s, which came with Kafka %s", lacks, release)
	e.Fix = "upgrade the brokers to Kafka " + release + " or later. Until then, mm2doctor check still checks the configuration, " +
		"and mm2doctor diagnose reads MirrorMaker 2's log and the output of Kafka's own tools"
}
