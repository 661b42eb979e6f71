package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// describeSubjects says what a finding affects, such as "group billing, topic orders". first is used if list is empty.
// total is the number of subjects, including those that were cut from list.
func describeSubjects(s term.Screen, first finding.Subject, list []finding.Subject, total int) string {
	if len(list) == 0 {
		list = []finding.Subject{first}
	}
	var groups, topics, connectors, clusters, files, parts []string
	var partitions []int32
	for _, x := range list {
		groups = append(groups, s.Sanitize(x.Group))
		topics = append(topics, s.Sanitize(x.Topic))
		connectors = append(connectors, s.Sanitize(x.Connector))
		clusters = append(clusters, s.Sanitize(x.Cluster))
		files = append(files, fileLocation(s, x))
		if x.Partition != nil && *x.Partition >= 0 {
			partitions = append(partitions, *x.Partition)
		}
	}
	groups, topics = givenNames(groups), givenNames(topics)
	separator := ", " // a semicolon if a part is itself a list
	for _, kind := range []struct {
		noun string
		list []string
	}{{"group", groups}, {"topic", topics}, {"connector", givenNames(connectors)}, {"cluster", givenNames(clusters)}, {"", givenNames(files)}} {
		if len(kind.list) == 0 {
			continue
		}
		noun := kind.noun
		if noun != "" {
			noun = nounFor(noun, len(kind.list))
		}
		if len(kind.list) > 1 {
			separator = "; "
		}
		parts = append(parts, strings.TrimSpace(noun+" "+joinFirst(s, kind.list, 3)))
	}
	cut := total > len(list)
	switch {
	case len(partitions) == 0:
	case len(groups) <= 1 && len(topics) <= 1 && !cut:
		ranges := partitionRanges(partitions)
		if len(ranges) > 1 {
			separator = "; "
		}
		parts = append(parts, nounFor("partition", len(partitions))+" "+strings.Join(ranges, ", "))
	default:
		noun := "partition"
		if len(groups) > 1 { // a partition is counted once for each group
			noun = "committed offset"
		}
		parts = append(parts, finding.CountWithNoun(max(total, len(partitions)), noun))
		cut = false
	}
	if cut {
		parts = append(parts, fmt.Sprintf("%s in all", finding.FormatCount(total)))
	}
	return strings.Join(parts, separator)
}

// subjectLines lists what a finding affects, with one line per group and topic, for -v.
func subjectLines(s term.Screen, list []finding.Subject) []string {
	var lines []string
	for i := 0; i < len(list); {
		j := i + 1
		for j < len(list) && list[j].Group == list[i].Group && list[j].Topic == list[i].Topic &&
			list[j].Partition != nil && list[i].Partition != nil {
			j++
		}
		lines = append(lines, describeSubjects(s, list[i], list[i:j], j-i))
		i = j
	}
	return lines
}

func fileLocation(s term.Screen, x finding.Subject) string {
	at := s.Sanitize(x.File)
	if at != "" && x.Line > 0 {
		at += ":" + strconv.Itoa(x.Line)
		if x.Column > 0 {
			at += ":" + strconv.Itoa(x.Column)
		}
	}
	switch {
	case x.Key == "":
		return at
	case at == "":
		return s.Sanitize(x.Key)
	}
	return at + " (" + s.Sanitize(x.Key) + ")"
}

// givenNames returns each name once, and leaves out the empty one.
func givenNames(names []string) []string {
	return slices.DeleteFunc(sorted.ByFirstOccurrence(names), func(name string) bool { return name == "" })
}

func appendUnique(list []string, x string) []string {
	if x == "" || slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// nounFor returns the singular or the plural, for a number that is printed elsewhere or not at all.
func nounFor(noun string, n int) string {
	if n == 1 {
		return noun
	}
	return noun + "s"
}

// partitionRanges converts 0, 1, 2, 5 to "0-2" and "5".
func partitionRanges(list []int32) (parts []string) {
	list = slices.Compact(slices.Sorted(slices.Values(list)))
	for i := 0; i < len(list); {
		j := i
		for j+1 < len(list) && list[j+1] == list[j]+1 {
			j++
		}
		part := strconv.Itoa(int(list[i]))
		if j > i {
			part += "-" + strconv.Itoa(int(list[j]))
		}
		parts = append(parts, part)
		i = j + 1
	}
	return parts
}
