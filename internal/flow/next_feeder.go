package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// NextFeeder returns the cluster to which a change of feed has handed the flow's target over, or "".
func (f *Flow) NextFeeder() string {
	var entries []string
	for _, own := range f.PerConnector(SourceConnectorClass) {
		entries = append(entries, mm2.SplitList(own.Setting(SourceConnectorClass, mm2.KeyTopicsExclude).OrZero().Value)...)
	}
	entry := lists.FindOrZero(entries, mm2.IsClosingEntry)
	return lists.FindOrZero(f.Model.ClusterAliases(), func(alias string) bool { return mm2.IsClosingEntryFor(entry, alias) })
}
