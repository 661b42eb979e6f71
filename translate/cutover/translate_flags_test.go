package cutover

import "testing"

func TestAdviceNamesTheCommandOfAFlagThatCutoverLacks(t *testing.T) {
	for advice, added := range map[string]string{
		"add --allow-rewind":             "",
		"use translate --no-records":     "",
		"specify it: --topic-map a=NAME": " (with mm2doctor translate: cutover has no --topic-map)",
	} {
		if got := withCommandOfFlags(advice); got != advice+added {
			t.Error(got)
		}
	}
}
