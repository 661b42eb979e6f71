package repair

import (
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// MoreSourceTasks says whether more tasks can help, and returns the steps that add them. It doubles tasks.max, to at
// least eight, but the source connector starts no more tasks than it has partitions.
func MoreSourceTasks(f *flow.Flow) (advice string, steps []Step) {
	const (
		minTasks  = 8
		ifUnknown = "Raise tasks.max if there are fewer tasks than partitions."
	)
	tasks, err := strconv.Atoi(strings.TrimSpace(f.Setting(flow.SourceConnectorClass, mm2.KeyTasksMax).OrZero().Value))
	partitions, areAll := countSourcePartitions(f)
	switch {
	case err != nil || len(f.PerConnector(flow.SourceConnectorClass)) > 1:
		return ifUnknown, nil
	case tasks < partitions:
		raised := strconv.Itoa(min(partitions, max(minTasks, 2*tasks)))
		return "You can also raise tasks.max to " + raised + ".", []Step{SetSourceConnectorConfigStep(f, mm2.KeyTasksMax, raised)}
	case areAll:
		return "More tasks cannot help: each partition has its own.", nil
	}
	return ifUnknown, nil
}

// countSourcePartitions counts the partitions of the source tasks or, if those are unknown, of the topics that were read.
func countSourcePartitions(f *flow.Flow) (count int, areAll bool) {
	for _, topic := range f.AssignedPartitions.OrZero() {
		count += len(topic.Partitions)
	}
	if count > 0 {
		return count, true
	}
	for _, topic := range f.Src.Topics.OrZero() {
		if f.IsReplicatedTopic(topic.Name) {
			count += len(topic.Partitions)
		}
	}
	return count, false
}
