package demo

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The active/active scenario replays one recording in both directions. Each cluster is the home of one group, which
// reads both orders and the other cluster's replica of it.
const (
	groupOfA = "app-00"
	groupOfB = "app-03"
)

var activeActiveSpec = scenarioSpec{
	Scenario: Scenario{Name: "active-active", ExpectedFindingCode: "MM2D-216", Group: groupOfA,
		Title:     "Both clusters are active, and half of the offsets are not translated",
		Symptom:   "after a failover, a group has no offset in one of its two topics",
		Cure:      "with the offsets that mm2doctor follow commits on each standby",
		FixedArgs: []string{"--records"}},
	capture: "3.9.1", phase: "p6", groups: []string{groupOfA},
	fault: addOppositeFlow,
	repair: func(w *simulation) error {
		if err := addOppositeFlow(w); err != nil {
			return err
		}
		w.commitInOrigin(groupOfA)
		w.opposite.commitInOrigin(groupOfB)
		return nil
	},
}

func addOppositeFlow(w *simulation) (err error) {
	if w.opposite, err = newSimulation(w.capture.Name, w.phase.Phase, time.UnixMilli(w.now), []string{groupOfB}); err != nil {
		return err
	}
	if err := cmp.Or(w.makeHomeOf(groupOfA), w.opposite.makeHomeOf(groupOfB)); err != nil {
		return err
	}
	w.props.drop("b->a.emit.heartbeats.enabled")
	for _, line := range w.opposite.props {
		if key, value, _ := strings.Cut(line, "="); strings.HasPrefix(key, "a->b.") {
			w.props.set(exchangeAliases(strings.TrimSpace(key)), strings.TrimSpace(value))
		}
	}
	return nil
}

// makeHomeOf lets the group run on the source, halfway through b.orders. The flow syncs no other group, so none is
// synced towards its home.
func (w *simulation) makeHomeOf(id string) error {
	if err := w.keepOnlyTopics(id, "orders"); err != nil {
		return err
	}
	w.props.set("a->b.groups", id)
	g := w.source.groups[id]
	g.members = []string{id + "-1"}
	for i, replica := range w.target.topics["a.orders"].partitions { // b.orders has the same offsets
		g.set("b.orders", int32(i), (replica.start+replica.end)/2)
	}
	return nil
}

// commitInOrigin translates the group's offsets in b.orders back to orders on the target, as follow does.
func (w *simulation) commitInOrigin(id string) {
	for i, offset := range w.source.groups[id].offsets["b.orders"] {
		origin, _ := w.target.topics["a.orders"].partitions[i].sourceOffset(offset)
		w.target.groups[id].set("orders", i, origin)
	}
}

// mergeOpposite adds the opposite flow to the clusters. Until then it is simulated as a->b, like the recording.
func (w *simulation) mergeOpposite(sourceAddr, targetAddr string) error {
	back := w.opposite
	if back == nil {
		return nil
	}
	if err := back.addWorkerTopics(targetAddr, sourceAddr); err != nil {
		return err
	}
	if err := back.exchangeAliasesInRecords(); err != nil {
		return err
	}
	w.source.addExchanged(back.target)
	w.target.addExchanged(back.source)
	return nil
}

// settingsOfB moves the settings that mm2.properties has only for b, which is the source of the opposite flow.
var settingsOfB = strings.NewReplacer(
	"target.cluster.offset.flush.", "source.cluster.offset.flush.",
	"target.cluster.scheduled.", "source.cluster.scheduled.")

func (w *simulation) exchangeAliasesInRecords() (err error) {
	topics := w.target.topics
	for _, p := range slices.Concat(topics[configsTopic].partitions, topics[statusTopic].partitions, topics[offsetsTopic].partitions) {
		for i, r := range p.records {
			value := settingsOfB.Replace(exchangeAliases(string(r.Value)))
			p.records[i].Key, p.records[i].Value = []byte(exchangeAliases(string(r.Key))), []byte(value)
		}
	}
	beats := w.target.topics[heartbeatsTopic].partitions[0].records
	for i, r := range beats {
		beat := mm2.Heartbeat{Source: targetAlias, Target: sourceAlias, Timestamp: r.Timestamp}
		if beats[i].Key, beats[i].Value, err = formatters.EncodeHeartbeat(beat); err != nil {
			return err
		}
	}
	return w.keepCheckpoints(func(c *mm2.Checkpoint) bool {
		c.Topic = exchangeAliases(c.Topic)
		return true
	})
}

func (s *clusterState) addExchanged(other *clusterState) {
	for name, t := range other.topics {
		s.topics[exchangeAliases(name)] = t
	}
	for id, g := range other.groups {
		offsets := map[string]map[int32]int64{}
		for name, partitions := range g.offsets {
			offsets[exchangeAliases(name)] = partitions
		}
		s.groups[exchangeAliases(id)] = &group{offsets: offsets, members: g.members, protocol: g.protocol}
	}
}

// exchangeAliases swaps the words a and b.
func exchangeAliases(text string) string {
	return regexp.MustCompile(`\b[ab]\b`).ReplaceAllStringFunc(text, func(alias string) string {
		if alias == sourceAlias {
			return targetAlias
		}
		return sourceAlias
	})
}
