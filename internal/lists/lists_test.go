package lists

import (
	"slices"
	"strings"
	"testing"
)

func isShort(word string) bool { return len(word) < 3 }

// JSON tells nil from an empty list.
func TestEmptyResultsAreNil(t *testing.T) {
	if Filter([]string{"orders"}, isShort) != nil || Map([]string{}, isShort) != nil || FlatMap([]string{" "}, strings.Fields) != nil {
		t.Error("an empty result is not nil")
	}
}

func TestResultsKeepTheOrder(t *testing.T) {
	words := []string{"eu", "orders", "us"}
	if got := Filter(words, isShort); !slices.Equal(got, []string{"eu", "us"}) || words[1] != "orders" {
		t.Errorf("filtered %v to %v", words, got)
	}
	if got, isFound := Find(words, isShort); got != "eu" || !isFound {
		t.Errorf("found %q", got)
	}
	if got := AppendNew(AppendNew(words, "eu"), "ap"); !slices.Equal(got, []string{"eu", "orders", "us", "ap"}) {
		t.Errorf("appended: %v", got)
	}
}
