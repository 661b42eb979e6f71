package finding

import "testing"

func TestCountsHaveThousandsSeparators(t *testing.T) {
	for _, c := range [][2]string{
		{FormatCount(0), "0"},
		{FormatCount(999), "999"},
		{FormatCount(1470), "1,470"},
		{FormatCount(-103283), "-103,283"},
		{FormatCount(int64(12345678901)), "12,345,678,901"},
		{CountWithNoun(1000, "record"), "1,000 records"},
		{CountBetween(1951, 3421).WithNoun("duplicate"), "1,951-3,421 duplicates"},
		{CountBetween(0, 3421).String(), "up to 3,421"},
		{CountAtLeast(1951).String(), "at least 1,951"},
		{FormatOffsetPair(3533, 3369), "3533 -> 3369"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
}
