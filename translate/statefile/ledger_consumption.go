package statefile

import "github.com/mm2doctor/mm2doctor/internal/offset/proof"

// Consumption says how far a group had come in a source topic that was then deleted.
type Consumption struct {
	Group   string `json:"group"`
	TopicID string `json:"topicId"` // on the source
	Below   int64  `json:"below"`   // a target offset
}

// Consumptions belong to one target partition.
type Consumptions []Consumption

// Of returns the target offset below which a group needs no record, or 0.
func (cs Consumptions) Of(group string) (below int64) {
	for _, c := range cs {
		if c.Group == group {
			below = max(below, c.Below)
		}
	}
	return below
}

// Within returns a copy that is limited to what remains of the target log.
func (cs Consumptions) Within(log proof.Range) (kept Consumptions) {
	for _, c := range cs {
		if c.Below = min(c.Below, log.End); c.Below > log.Start {
			kept = append(kept, c)
		}
	}
	return kept
}

// Consumption returns what remains of the entry once its source topic is deleted. Records that were passed because
// retention had deleted their origins stay passed: losing the rest of the topic is no evidence against them.
func (p Entry) Consumption() Consumption {
	p.Assumptions &^= proof.AssumeDeletedOriginsConsumed
	return Consumption{Group: p.Group, TopicID: p.TopicID, Below: p.ConsumedOnTarget()}
}

// LedgerKey names the ledger of the entry's partitions.
func (p *Entry) LedgerKey() LedgerKey {
	return LedgerKey{Topic: p.Topic, TargetTopic: p.TargetTopic, Partition: p.Partition}
}
