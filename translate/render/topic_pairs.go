package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

const maxTopicPairs = 8

func (t *printer) writeTopicPairs() {
	for i, c := range t.plan.TopicPairs {
		if i == maxTopicPairs && !t.opts.Verbose {
			t.note(fmt.Sprintf("%s more topics (-v)", finding.FormatCount(len(t.plan.TopicPairs)-i)))
			break
		}
		line := fmt.Sprintf("Topic %s -> %s (by %s): same %s", c.Topic, c.TargetTopic, c.PairedBy, strings.ReplaceAll(c.ComparedFields, ",", ", "))
		switch {
		case c.KeepsOffsets:
			line += ", offset"
		case c.Repartitioned:
			line += "; partitioned differently, so there will be some duplicates"
		}
		t.note(line)
	}
}
