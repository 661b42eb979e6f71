package snapshot

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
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
	Code    ReasonCode `json:"code"`
	Cluster string     `json:"cluster,omitempty"` // alias
	API     string     `json:"api,omitempty"`     // the Kafka API or file that could not be read
	Why     string     `json:"why"`               // the broker's error and an explanation
}

// NotAsked is the reason for a fact that was not requested.
func NotAsked(why string) *UnknownReason { return &UnknownReason{Code: ReasonNotAsked, Why: why} }

// Undetermined returns the reason for a value that cannot be concluded from the known facts.
func Undetermined(why string) *UnknownReason {
	return &UnknownReason{Code: ReasonUndetermined, Why: why}
}

// OrNotRequested returns reason or, if that is nil, the reason of a value that was not requested.
func OrNotRequested(reason *UnknownReason) *UnknownReason {
	return cmp.Or(reason, NotAsked("not requested"))
}

// IsRequestFailure reports whether the value is unknown because a request was denied, timed out, could not connect or failed otherwise.
func (unknown *UnknownReason) IsRequestFailure() bool {
	return unknown != nil && slices.Contains([]ReasonCode{ReasonDenied, ReasonTimeout, ReasonUnreachable, ReasonFailed}, unknown.Code)
}

// HasCode is false for a fact that is known, or was never requested.
func (unknown *UnknownReason) HasCode(code ReasonCode) bool {
	return unknown != nil && unknown.Code == code
}

// ConnectAPI is the UnknownReason.API of a request to a Connect worker.
const ConnectAPI = "Connect REST"

// IsWorkerSilent reports whether a Connect worker refused the connection, or did not answer in time.
func (unknown *UnknownReason) IsWorkerSilent() bool {
	return unknown.HasCode(ReasonTimeout) && unknown.API == ConnectAPI
}

// HasSameCause reports whether two facts are unknown for one reason, whichever requests would have read them.
func (unknown *UnknownReason) HasSameCause(other *UnknownReason) bool {
	return unknown != nil && other != nil && unknown.Code == other.Code && unknown.Why == other.Why
}

// FirstRequestFailure returns the first of the reasons that is a failed request, or nil.
func FirstRequestFailure(reasons ...*UnknownReason) *UnknownReason {
	return lists.FindOrZero(reasons, (*UnknownReason).IsRequestFailure)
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
	v T // zero unless the fact is known
	presence
}

// presence is the part of a Fact that does not depend on the type of its value. Add methods here if you can: Go compiles each method of
// Fact again for every type of value, in every package that uses a snapshot.
type presence struct {
	state  FactState
	reason *UnknownReason
}

func KnownFact[T any](v T) Fact[T] { return Fact[T]{v, presence{state: Known}} }

func AbsentFact[T any]() Fact[T] { return Fact[T]{presence: presence{state: Absent}} }

func UnknownFact[T any](reason *UnknownReason) Fact[T] {
	return Fact[T]{presence: presence{reason: reason}}
}

// Get returns the value and its state. The value is only meaningful if the state is Known.
func (f Fact[T]) Get() (T, FactState) { return f.v, f.state }

// Value returns the value, and whether it is known.
func (f Fact[T]) Value() (v T, ok bool) { return f.v, f.state == Known }

// OrZero returns the value, or the zero value unless it is known.
func (f Fact[T]) OrZero() T { return f.v }

func (f Fact[T]) ValueOr(d T) T {
	if f.state == Known {
		return f.v
	}
	return d
}

func (p presence) Known() bool   { return p.state == Known }
func (p presence) Absent() bool  { return p.state == Absent }
func (p presence) Unknown() bool { return p.state == Unknown }

func (p presence) State() FactState { return p.state }

// Reason returns the reason that the fact is unknown. It is nil if the fact is known, absent or was never requested.
func (p presence) Reason() *UnknownReason { return p.reason }

// IsZero reports whether the fact was never requested, so that the omitzero JSON option drops it.
func (p presence) IsZero() bool { return p.state == Unknown && p.reason == nil }

type unknownJSON struct {
	Gap *UnknownReason `json:"$unknown"`
}

// MarshalJSONTo encodes a known fact as its value, an absent one as null, and an unknown one as {"$unknown": reason}.
func (f Fact[T]) MarshalJSONTo(to *jsontext.Encoder) error { return marshalFact(to, f.presence, &f.v) }

func marshalFact(to *jsontext.Encoder, p presence, value any) error {
	switch p.state {
	case Absent:
		return to.WriteToken(jsontext.Null)
	case Unknown:
		value = unknownJSON{p.reason}
	}
	return jsonv2.MarshalEncode(to, value, jsontext.EscapeForHTML(true)) // a stored snapshot is written again byte for byte
}

// mayBeginUnknown reports whether a JSON object's first key may be "$unknown", even if escaped. This cheap test saves a second parse.
func mayBeginUnknown(fields []byte) bool {
	fields = bytes.TrimSpace(fields)
	return bytes.HasPrefix(fields, []byte(`"$`)) || bytes.HasPrefix(fields, []byte(`"\`))
}

func (f *Fact[T]) UnmarshalJSON(b []byte) (err error) {
	*f = Fact[T]{}
	if f.presence, err = unmarshalFact(b, &f.v); err != nil {
		*f = Fact[T]{} // a part of the value may have been decoded
	}
	return err
}

func unmarshalFact(b []byte, value any) (presence, error) {
	if string(b) == "null" {
		return presence{state: Absent}, nil
	}
	if mayBeGap := len(b) > 0 && b[0] == '{' && mayBeginUnknown(b[1:]); mayBeGap {
		var probe map[string]json.RawMessage
		if err := json.Unmarshal(b, &probe); err != nil {
			return presence{}, err
		}
		if raw, ok := probe["$unknown"]; ok && len(probe) == 1 {
			var reason *UnknownReason
			err := json.Unmarshal(raw, &reason)
			return presence{reason: reason}, err
		}
	}
	if err := json.Unmarshal(b, value); err != nil {
		return presence{}, fmt.Errorf("fact: %w", err)
	}
	return presence{state: Known}, nil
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

// FactInState returns a fact with the given state. It has the value only if it is known, and no reason, so that JSON omits an
// unknown one.
func FactInState[T any](value T, state FactState) Fact[T] {
	switch state {
	case Known:
		return KnownFact(value)
	case Absent:
		return AbsentFact[T]()
	}
	return Fact[T]{}
}
