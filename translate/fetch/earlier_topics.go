package fetch

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// When a source topic is deleted, Kafka deletes the groups' offsets in it, and its replicas become target-only records.
// The ledger then keeps how far each group had consumed them.

// KeepConsumption takes a group's last translation in a source topic that seems to be deleted. It has no effect if the
// topic comes back with the same id.
func (ls *Ledgers) KeepConsumption(e *statefile.Entry) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if k, has := ls.kept[e.LedgerKey()]; has && k.addConsumption(e) {
		k.packed = nil
		ls.kept[e.LedgerKey()] = k
	}
}

// addConsumption replaces what k has for the entry's group and topic, and reports whether that has changed anything.
func (k *keptLedger) addConsumption(e *statefile.Entry) bool {
	c := e.Consumption()
	if e.TopicID == "" || e.TargetTopicID != k.target.TopicID || slices.Contains(k.consumed, c) {
		return false
	}
	isReplaced := func(old statefile.Consumption) bool { return old.Group == c.Group && old.TopicID == c.TopicID }
	k.consumed = append(slices.DeleteFunc(slices.Clone(k.consumed), isReplaced), c)
	return true
}

// consumedOfEarlierTopics returns what groups have consumed of other source topics than the present one, as far as it
// lies in the intact part of the target log.
func (k keptLedger) consumedOfEarlierTopics(presentID string, intactBelow int64) statefile.Consumptions {
	if presentID != k.source.TopicID {
		for _, e := range k.savedEntries {
			k.addConsumption(e)
		}
	}
	isPresent := func(c statefile.Consumption) bool { return c.TopicID == presentID }
	return slices.DeleteFunc(k.consumed.Within(proof.Range{End: intactBelow}), isPresent)
}
