package bugs

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// allHold is a three-valued AND: No if any argument is No, otherwise Unknown if any is Unknown.
func allHold(as ...tristate.Value) tristate.Value {
	switch {
	case slices.Contains(as, tristate.No):
		return tristate.No
	case slices.Contains(as, tristate.Unknown):
		return tristate.Unknown
	}
	return tristate.Yes
}

// anyHolds is a three-valued OR: Yes if any argument is Yes, otherwise Unknown if any is Unknown.
func anyHolds(as ...tristate.Value) tristate.Value {
	switch {
	case slices.Contains(as, tristate.Yes):
		return tristate.Yes
	case slices.Contains(as, tristate.Unknown):
		return tristate.Unknown
	}
	return tristate.No
}

// Fact holds a value that is known, known not to exist, or unknown. The zero value is unknown.
type Fact[T any] struct {
	value   T
	present tristate.Value
}

func Known[T any](v T) Fact[T] { return Fact[T]{v, tristate.Yes} }

func Absent[T any]() Fact[T] { return Fact[T]{present: tristate.No} }

// HasValue returns Yes for a known value, No for an absent one, and Unknown otherwise.
func (v Fact[T]) HasValue() tristate.Value { return v.present }

func (v Fact[T]) Absent() tristate.Value { return v.present.Not() }

func (v Fact[T]) Get() (T, bool) { return v.value, v.present == tristate.Yes }

// test applies a predicate to v. It returns No if v is absent, and Unknown if v is unknown.
func test[T any](v Fact[T], ask func(T) bool) tristate.Value {
	if v.present != tristate.Yes {
		return v.present
	}
	return tristate.Of(ask(v.value))
}

func is[T comparable](v Fact[T], want T) tristate.Value {
	return test(v, func(got T) bool { return got == want })
}

// less evaluates a < b. It returns No if either value is absent.
func less[T cmp.Ordered](a, b Fact[T]) tristate.Value {
	return testBoth(a, b, func(x, y T) bool { return x < y })
}

func testBoth[A, B any](a Fact[A], b Fact[B], ask func(A, B) bool) tristate.Value {
	if known := allHold(a.present, b.present); known != tristate.Yes {
		return known
	}
	return tristate.Of(ask(a.value, b.value))
}

// mapValue applies f to a known value. Absent and unknown values stay as they are.
func mapValue[T, U any](v Fact[T], f func(T) U) Fact[U] {
	if v.present != tristate.Yes {
		return Fact[U]{present: v.present}
	}
	return Known(f(v.value))
}
