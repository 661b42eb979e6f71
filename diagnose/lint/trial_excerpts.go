package lint

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const (
	// maxUncutFlows is the size up to which a deployment is tried as a whole. Three clusters have six flows.
	maxUncutFlows = 6
	// sizeOfFlow is the number of settings that take about as long to check as a flow does.
	sizeOfFlow = 20
)

// excerpt is the part of a configuration on which a change can act, such as one flow with its two clusters. Checking
// all files for each fix would take time that grows with the square of the flows.
type excerpt struct {
	configuration
	// reverse holds the other deployments that replicate in the opposite direction, with which a change may form a loop.
	reverse []loader.Item
	version mm2.Version
	size    int // a measure of its cost, in settings
	budget  *trialBudget

	accepted  []change // of the remedies that have passed their trial
	behaviors map[mm2.Version]behavior
	drafts    []draft
}

// trialBudget is the total size of the excerpts on which the rules may still run for one deployment. It is enough for
// any usual file, and beyond that grows only in proportion to the deployment.
type trialBudget int

func newTrialBudget(size int) *trialBudget {
	budget := trialBudget(20_000 + 8*size)
	return &budget
}

func (b *trialBudget) spend(size int) bool {
	if int(*b) < size {
		return false
	}
	*b -= trialBudget(size)
	return true
}

// cut returns a smaller excerpt of the same deployment.
func (x *excerpt) cut(flows int, items ...loader.Item) *excerpt {
	part := &excerpt{configuration: x.configuration, version: x.version, size: sizeOf(flows, items), budget: x.budget}
	part.items = items
	return part
}

func sizeOf(flows int, items []loader.Item) int {
	size := flows * sizeOfFlow
	for _, item := range items {
		if d, ok := item.(loader.Dedicated); ok {
			size += len(d.Properties.Entries)
		}
		size += len(fieldsOf(item))
	}
	return size
}

// fieldsOf returns the positions, without keys, at which a resource or a connector can be changed.
func fieldsOf(item loader.Item) []location {
	switch item := item.(type) {
	case loader.Strimzi:
		return fieldsBelow(item.File, item.Resource)
	case loader.Connector:
		return append(fieldsBelow(item.File, item.Config), positionOfConnector(item.Connector))
	}
	return nil
}

func fieldsBelow(file string, n *confdoc.Node) (fields []location) {
	n.Walk(func(_ []string, f confdoc.Field) {
		fields = append(fields, location{file: file, line: f.Line, col: f.Column})
	})
	return fields
}

func positionOfConnector(c conf.Connector) location {
	return location{file: c.File, line: c.Line, col: c.Column}
}

func (x *excerpt) behaviorAfter(changes []change, release mm2.Version) behavior {
	return behaviorOf(x.after(changes, release).items, release)
}

func (x *excerpt) originalBehavior(release mm2.Version) behavior {
	if x.behaviors == nil {
		x.behaviors = map[mm2.Version]behavior{}
	}
	if _, ok := x.behaviors[release]; !ok {
		x.behaviors[release] = x.behaviorAfter(nil, release)
	}
	return x.behaviors[release]
}

func (x *excerpt) draftsAfter(changes []change) []draft {
	changed := x.after(changes, x.opts.Version)
	changed.items = append(changed.items, x.reverse...)
	return changed.runRules().drafts
}

func (x *excerpt) originalDrafts() []draft {
	if x.drafts == nil {
		x.drafts = x.draftsAfter(nil)
	}
	return x.drafts
}
