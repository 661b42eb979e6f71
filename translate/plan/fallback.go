package plan

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// A Fallback says which offset a partition gets if its commit cannot be translated: one of the constants, or
// "timestamp:MS" for the first record at or after that time. Plans store it, so the values must not change.
type Fallback string

const (
	NoFallback       Fallback = ""         // refuse the partition
	FallbackLeave    Fallback = "leave"    // write nothing, so that auto.offset.reset applies
	FallbackEarliest Fallback = "earliest" // the log start offset: the only fallback that cannot skip records
	FallbackLatest   Fallback = "latest"   // the log end offset
)

const timestampPrefix = "timestamp:"

// ParseFallback reads the value of --fallback, whose time may also be in the form of RFC 3339.
func ParseFallback(text string) (Fallback, error) {
	switch fallback := Fallback(text); fallback {
	case NoFallback, FallbackLeave, FallbackEarliest, FallbackLatest:
		return fallback, nil
	}
	ms, err := parseFallbackTime(text)
	switch {
	case err != nil:
		return NoFallback, fmt.Errorf("--fallback %s: %w", text, err)
	case ms == 0: // no record is older
		return FallbackEarliest, nil
	}
	return Fallback(timestampPrefix + strconv.FormatInt(ms, 10)), nil
}

func parseFallbackTime(text string) (ms int64, err error) {
	value, isTimestamp := strings.CutPrefix(text, timestampPrefix)
	if !isTimestamp {
		return 0, errors.New("must be one of leave, earliest, latest, timestamp:TIME")
	}
	ms, err = strconv.ParseInt(value, 10, 64)
	if err != nil {
		var t time.Time
		t, err = time.Parse(time.RFC3339, value)
		ms = t.UnixMilli()
	}
	// In a ListOffsets request, negative timestamps stand for the log end offset, the log start offset and others.
	if err != nil || ms < 0 {
		return 0, errors.New("TIME must be epoch milliseconds, or RFC 3339 such as 2026-01-31T08:00:00Z")
	}
	return ms, nil
}

// Timestamp returns the time of "timestamp:MS", and false for any other fallback.
func (f Fallback) Timestamp() (ms int64, ok bool) {
	ms, err := parseFallbackTime(string(f))
	return ms, err == nil
}
