package sorted

import (
	"slices"
	"strings"
	"testing"
)

func TestSetLeavesItsArgumentUnchanged(t *testing.T) {
	names := strings.Fields("b a b")
	if got := Set(names); !slices.Equal(got, strings.Fields("a b")) || !slices.Equal(names, strings.Fields("b a b")) {
		t.Errorf("got %q, and the argument is %q", got, names)
	}
}

func TestSetTellsNilFromEmpty(t *testing.T) {
	if Set(nil) != nil || Set([]string{}) == nil {
		t.Errorf("got %#v for nil, and %#v for an empty list", Set(nil), Set([]string{}))
	}
}

func TestByFirstOccurrence(t *testing.T) {
	if got := ByFirstOccurrence(strings.Fields("b a b c a")); !slices.Equal(got, strings.Fields("b a c")) {
		t.Errorf("got %q", got)
	}
}

func TestContains(t *testing.T) {
	for name, want := range map[string]bool{"a": true, "b": false, "c": true, "d": false} {
		if Contains(strings.Fields("a c"), name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

func TestEqualInAnyOrder(t *testing.T) {
	for other, want := range map[string]bool{"a b": true, "b a": true, "a": false, "a b b": false} {
		if EqualInAnyOrder(strings.Fields("a b"), strings.Fields(other)) != want {
			t.Errorf("%s: want %v", other, want)
		}
	}
}
