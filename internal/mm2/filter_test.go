package mm2

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

func TestFilterDecide(t *testing.T) {
	for _, tc := range []struct {
		name             string
		include, exclude string
		isDefault        bool
		subject          string
		want             FilterDecision
	}{
		{"all", ".*", "", false, "g", FilterDecision{Verdict: Included, Pattern: ".*"}},
		{"full match, not find", "orders", "", false, "orders-eu", FilterDecision{Verdict: NotIncluded}},
		{"case matters", "orders", "", false, "Orders", FilterDecision{Verdict: NotIncluded}},
		{"dot is any character", "a.b", "", false, "axb", FilterDecision{Verdict: Included, Pattern: "a.b"}},
		{"blanks around commas", " a , b ", "", false, "b", FilterDecision{Verdict: Included, Pattern: "b"}},
		{"exclude wins", ".*", "g.*", false, "g1", FilterDecision{Verdict: Excluded, Pattern: "g.*"}},
		{"default exclude", ".*", DefaultGroupsExclude, true, "connect-sink", FilterDecision{Verdict: Excluded, Pattern: "connect-.*", Default: true}},
		{"excluded even when not included", "x", DefaultGroupsExclude, true, "__g", FilterDecision{Verdict: Excluded, Pattern: "__.*", Default: true}},
		{"empty include", "", "", false, "g", FilterDecision{Verdict: NotIncluded}},
		{"blank include", "  ", "", false, "g", FilterDecision{Verdict: NotIncluded}},
		{"empty lists and the empty name", "", "", false, "", FilterDecision{Verdict: NotIncluded}},
		{"trailing comma", "a,", "", false, "b", FilterDecision{Verdict: NotIncluded}},
		{"flags reach later alternatives", "(?i)a,b", "", false, "B", FilterDecision{Verdict: Included, Pattern: "b"}},
		{"flags do not reach earlier ones", "a,(?i)b", "", false, "A", FilterDecision{Verdict: NotIncluded}},
		{"a group over two elements", "(a,b)c", "", false, "bc", FilterDecision{Verdict: Included, Pattern: "b)c"}},
		{"comment behind the value", ".* # all", "", false, "g", FilterDecision{Verdict: NotIncluded}},
		{"the name itself before a pattern", "o.*,orders", "", false, "orders", FilterDecision{Verdict: Included, Pattern: "orders"}},
		{"flags reach on", "(?i)a,b", "", false, "B", FilterDecision{Verdict: Included, Pattern: "b"}},
		{"a quote over a comma", `\Qa,b\E`, "", false, "a|b", FilterDecision{Verdict: Included, Pattern: `b\E`}},
		{"an escaped comma", `a\,b`, "", false, "a|b", FilterDecision{Verdict: Included, Pattern: "b"}},
		{"a reference by number", `(x),(.)\2`, "", false, "yy", FilterDecision{Verdict: Included, Pattern: `(.)\2`}},
		{"unknown include", "a,(?x) b", "", false, "b", FilterDecision{Verdict: Unknown, Pattern: "(?x) b", Why: `the include pattern "(?x) b" can only be evaluated for this name by Java's regex engine`}},
		{"decided before the unknown", "a,(?x) b", "", false, "a", FilterDecision{Verdict: Included, Pattern: "a"}},
		{"unknown exclude does not matter", "a", "(?x) b", false, "c", FilterDecision{Verdict: NotIncluded}},
		{"unknown exclude matters", ".*", "(?x) b", false, "c", FilterDecision{Verdict: Unknown, Pattern: "(?x) b", Why: `the exclude pattern "(?x) b" can only be evaluated for this name by Java's regex engine`}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f, err := NewFilter(tc.include, tc.exclude, tc.isDefault)
			if err != nil {
				t.Fatal(err)
			}
			if got := f.Decide(tc.subject); got != tc.want {
				t.Errorf("got %+v, want %+v", got, tc.want)
			}
		})
	}
}

func TestFilterError(t *testing.T) {
	_, err := NewFilter(".*", "orders-[0-9]{1,3}", false)
	var fe *FilterError
	if !errors.As(err, &fe) || !fe.Exclude || fe.Err.Reason != "Unclosed counted closure" || fe.Err.Index != 14 {
		t.Errorf("got %v", err)
	}
}

func TestDefaultTopicsExclude(t *testing.T) {
	for _, tc := range []struct {
		version Version
		topic   string
		want    FilterVerdict
	}{
		{V(3, 9, 1), "payments.internal", Excluded},
		{V(3, 9, 1), "payments-internal", Excluded},
		{V(4, 0, 0), "payments.internal", Included},
		{V(4, 0, 0), "mm2-offset-syncs.b.internal", Excluded},
		{Version{}, "payments.internal", Included},
		{V(2, 4, 0), "orders.replica", Excluded},
	} {
		f, err := NewFilter(".*", DefaultTopicsExclude(tc.version), true)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Decide(tc.topic).Verdict; got != tc.want {
			t.Errorf("%v %s: got %v, want %v", tc.version, tc.topic, got, tc.want)
		}
	}
}

// TestFilterWithThousandsOfNames: such lists occur in practice; each decision must report the matching pattern.
func TestFilterWithThousandsOfNames(t *testing.T) {
	n := pace.Size(2000, 20_000)
	for _, form := range []string{"orders-%d.events", `orders-%d\.events`} {
		var names []string
		for i := range n {
			names = append(names, fmt.Sprintf(form, i))
		}
		f, err := NewFilter(strings.Join(names, ","), "", false)
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range []int{0, 7, n - 1} {
			if d := f.Decide(fmt.Sprintf("orders-%d.events", i)); d.Verdict != Included || d.Pattern != names[i] {
				t.Errorf("%d: %+v", i, d)
			}
		}
		if d := f.Decide("orders-1.eventss"); d.Verdict != NotIncluded {
			t.Errorf("%+v", d)
		}
	}
	f, err := NewFilter("(?i)a"+strings.Repeat(",b", n), "", false)
	if err != nil {
		t.Fatal(err)
	}
	if d := f.Decide("B"); d != (FilterDecision{Verdict: Included}) { // the matching pattern is not reported
		t.Errorf("%+v", d)
	}
}
