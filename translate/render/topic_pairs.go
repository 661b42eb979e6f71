package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const maxTopicPairs = 8

func (t *printer) writeTopicPairs() {
	word := "Topics"
	for i, c := range t.plan.TopicPairs {
		if i == 0 {
			t.Blank()
		}
		if i == maxTopicPairs && !t.opts.Verbose {
			t.label("", term.StylePlain, fmt.Sprintf("%s more topics: -v", finding.FormatCount(len(t.plan.TopicPairs)-i)))
			break
		}
		line := fmt.Sprintf("%s -> %s (by %s): same %s", c.Topic, c.TargetTopic, c.PairedBy, strings.ReplaceAll(c.ComparedFields, ",", ", "))
		switch {
		case c.KeepsOffsets:
			line += ", offset"
		case c.Repartitioned:
			line += "; partitioned differently, so there will be some duplicates"
		}
		t.label(word, term.StylePlain, line)
		word = ""
	}
}
