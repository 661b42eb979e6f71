package snapshot

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
)

type FactState uint8

// Unknown is the zero value, so a fact that was never collected cannot be mistaken for an absent one.
const (
	Unknown FactState = iota
	Absent
	Known
)

// UnknownReason explains why a fact is unknown. All facts that depend on the same failed request share one UnknownReason.
type UnknownReason struct {
	Code    string `json:"code"`              // "denied", "timeout", "unreachable", "unsupported", "not-asked", "coordinator", "failed"
	Cluster string `json:"cluster,omitempty"` // alias
	API     string `json:"api,omitempty"`     // the Kafka API or file that could not be read
	Why     string `json:"why"`               // the broker's error and an explanation
}

// NotAsked is the reason for a fact that was not requested.
func NotAsked(why string) *UnknownReason { return &UnknownReason{Code: "not-asked", Why: why} }

// Undetermined returns the reason for a value that cannot be concluded from the known facts.
func Undetermined(why string) *UnknownReason { return &UnknownReason{Code: "undetermined", Why: why} }

// OrNotRequested returns reason or, if that is nil, the reason of a value that was not requested.
func OrNotRequested(reason *UnknownReason) *UnknownReason {
	return cmp.Or(reason, NotAsked("not requested"))
}

// IsRequestFailure reports whether the value is unknown because a request was denied, timed out, could not connect or failed otherwise.
func (unknown *UnknownReason) IsRequestFailure() bool {
	return unknown != nil && (unknown.Code == "denied" || unknown.Code == "timeout" || unknown.Code == "unreachable" || unknown.Code == "failed")
}

// FirstRequestFailure returns the first of the reasons that is a failed request, or nil.
func FirstRequestFailure(reasons ...*UnknownReason) *UnknownReason {
	for _, reason := range reasons {
		if reason.IsRequestFailure() {
			return reason
		}
	}
	return nil
}

func (unknown *UnknownReason) String() string {
	if unknown == nil {
		return "not requested"
	}
	switch {
	case unknown.API != "" && unknown.Cluster != "":
		return unknown.API + " on " + unknown.Cluster + ": " + unknown.Why
	case unknown.API != "":
		return unknown.API + ": " + unknown.Why
	case unknown.Cluster != "":
		return "on " + unknown.Cluster + ", " + unknown.Why
	}
	return unknown.Why
}

// Fact holds a value read from a cluster or file, such as a committed offset. The value is known, known not to exist (absent), or unknown
// for a recorded reason. The zero value is unknown.
type Fact[T any] struct {
	v      T
	state  FactState
	reason *UnknownReason
}

func KnownFact[T any](v T) Fact[T] { return Fact[T]{v: v, state: Known} }

func AbsentFact[T any]() Fact[T] { return Fact[T]{state: Absent} }

func UnknownFact[T any](reason *UnknownReason) Fact[T] { return Fact[T]{reason: reason} }

// Get returns the value and its state. The value is only meaningful if the state is Known.
func (f Fact[T]) Get() (T, FactState) { return f.v, f.state }

// Value returns the value, and whether it is known.
func (f Fact[T]) Value() (v T, ok bool) { return f.ValueOr(v), f.state == Known }

// OrZero returns the value, or the zero value unless it is known.
func (f Fact[T]) OrZero() (zero T) { return f.ValueOr(zero) }

func (f Fact[T]) ValueOr(d T) T {
	if f.state == Known {
		return f.v
	}
	return d
}

func (f Fact[T]) Known() bool   { return f.state == Known }
func (f Fact[T]) Absent() bool  { return f.state == Absent }
func (f Fact[T]) Unknown() bool { return f.state == Unknown }

func (f Fact[T]) State() FactState { return f.state }

// Reason returns the reason that the fact is unknown. It is nil if the fact is known, absent or was never requested.
func (f Fact[T]) Reason() *UnknownReason { return f.reason }

// IsZero reports whether the fact was never requested, so that the omitzero JSON option drops it.
func (f Fact[T]) IsZero() bool { return f.state == Unknown && f.reason == nil }

// ValuePointer returns a pointer to the value of a known fact, or nil. It lets package longjson encode a fact of any type.
func (f *Fact[T]) ValuePointer() any {
	if f.state != Known {
		return nil
	}
	return &f.v
}

type unknownJSON struct {
	Gap *UnknownReason `json:"$unknown"`
}

// MarshalJSON encodes a known fact as its value, an absent one as null, and an unknown one as {"$unknown": reason}.
func (f Fact[T]) MarshalJSON() ([]byte, error) {
	switch f.state {
	case Known:
		return json.Marshal(f.v)
	case Absent:
		return []byte("null"), nil
	}
	return json.Marshal(unknownJSON{f.reason})
}

// mayBeginUnknown reports whether a JSON object's first key may be "$unknown", even if escaped. This cheap test saves a second parse.
func mayBeginUnknown(fields []byte) bool {
	fields = bytes.TrimSpace(fields)
	return bytes.HasPrefix(fields, []byte(`"$`)) || bytes.HasPrefix(fields, []byte(`"\`))
}

func (f *Fact[T]) UnmarshalJSON(b []byte) error {
	*f = Fact[T]{}
	if string(b) == "null" {
		f.state = Absent
		return nil
	}
	if mayBeGap := len(b) > 0 && b[0] == '{' && mayBeginUnknown(b[1:]); mayBeGap {
		var probe map[string]json.RawMessage
		if err := json.Unmarshal(b, &probe); err != nil {
			return err
		}
		if raw, ok := probe["$unknown"]; ok && len(probe) == 1 {
			if string(raw) == "null" {
				return nil
			}
			f.reason = &UnknownReason{}
			return json.Unmarshal(raw, f.reason)
		}
	}
	if err := json.Unmarshal(b, &f.v); err != nil {
		return fmt.Errorf("fact: %w", err)
	}
	f.state = Known
	return nil
}

// ConvertMissingFact converts an absent or unknown Fact[U] to a Fact[T] with the same state and reason.
func ConvertMissingFact[T, U any](f Fact[U]) Fact[T] {
	if f.Absent() {
		return AbsentFact[T]()
	}
	return UnknownFact[T](f.reason)
}

// ListGroupsOfBrokerPrefix is the prefix of UnknownReason.API if a broker failed to list its groups. Stored snapshots depend on this text.
const ListGroupsOfBrokerPrefix = "ListGroups broker"
