package planner

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file has the errors for a request that no plan can be made for.

// noSuchFlowError returns the error for a --flow that names none of the flows, or that is needed but was not given.
func noSuchFlowError(name string, flows []string) error {
	list := strings.Join(flows, ", ")
	if name == "" {
		return fmt.Errorf("there are %d flows (%s): select one with --flow", len(flows), list)
	}
	return fmt.Errorf("there is no flow %s; the flows are: %s", name, cmp.Or(list, "none"))
}

func (in *inputs) noOffsetsForFailbackError() error {
	return fmt.Errorf("--reverse with --source-lost has no offsets to work from: "+
		"provide a state file or a snapshot of the groups on %s", in.from.Alias)
}

func (in *inputs) unlistedSourceError() error {
	return ClusterReadError{fmt.Errorf("the groups on %s could not be listed (%s), so there are no offsets to translate; "+
		"connect to it, or use --source-lost if it is permanently lost", in.from.Alias, in.from.Groups().Reason())}
}

func (in *inputs) unlistedTargetError() error {
	return ClusterReadError{fmt.Errorf("the groups on %s could not be listed (%s), so no plan can be made for it; "+
		"connect to it, or grant the user Describe on the groups", in.to.Alias, in.to.Groups().Reason())}
}

func (in *inputs) unknownMappedGroupError(id string) error {
	return fmt.Errorf("--group-map %s=%s: there is no group %s on %s; its id on that cluster goes before the =",
		id, in.sel.GroupMap[id], id, in.from.Alias)
}

func (in *inputs) unknownMappedTopicError(topic string) error {
	return fmt.Errorf("--topic-map %s=%s: there is no topic %s on %s; its name on that cluster goes before the =",
		topic, in.sel.TopicMap[topic], topic, in.from.Alias)
}

func (in *inputs) unknownMappedTargetError(topic string) error {
	target := in.sel.TopicMap[topic]
	return fmt.Errorf("--topic-map %s=%s: there is no topic %s on %s; the name of the target topic goes after the =",
		topic, target, target, in.to.Alias)
}

func (in *inputs) noSuchPartitionError(partition kafka.TopicPartition) error {
	fix := "check the topic name, the partition and the Describe ACL on the topic"
	if in.from.LookupTopic(partition.Topic).Absent() {
		fix = in.didYouMeanTopic(partition.Topic) + fix
	}
	return fmt.Errorf("%s does not exist on %s, or is not visible to this user; %s", partition, in.from.Alias, fix)
}

// twoPositionsError returns the error for a partition to which --position gives two different offsets.
func twoPositionsError(position plan.GrouplessOffset, earlier int64) error {
	return fmt.Errorf("%s is given two offsets, %d and %d: keep only one", position.TopicPartition, earlier, position.Offset)
}

// noSelectedLineError returns the error for a --group that matches no line of the --from-file file.
func (in *inputs) noSelectedLineError() error {
	return fmt.Errorf("no row of the file matches --group (the first row is for group %s): correct --group, or omit it",
		in.sel.Overrides[0].Group)
}

// repeatedLineError returns the error for a --from-file line with the same group and partition as line number earlier.
func repeatedLineError(line *plan.OffsetOverride, earlier int) error {
	cause := fmt.Sprintf("group %s, %s-%d already appears in line %d: keep only one", line.Group, line.Topic, line.Partition, earlier)
	return &OffsetsFileLineError{line.Line, cause}
}

func straySpacesError(line *plan.OffsetOverride) error {
	cause := fmt.Sprintf("group %q has spaces around its id and is not known on either cluster: "+
		"remove the spaces, or confirm the id with --group", line.Group)
	return &OffsetsFileLineError{line.Line, cause}
}
