package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// labelsOf returns the names of the flows. Flows of the same name get their positions too.
func labelsOf(flows ...*flow) (labels []string) {
	count := map[string]int{}
	for _, f := range flows {
		count[f.Name()]++
	}
	for _, f := range flows {
		if count[f.Name()] > 1 {
			labels = append(labels, fmt.Sprintf("%s (%s)", f.Name(), f.location()))
		} else {
			labels = append(labels, f.Name())
		}
	}
	return labels
}

func namesOf(flows ...*flow) (names []string) {
	for _, f := range flows {
		names = append(names, f.Name())
	}
	return names
}

func joinWithAnd(names []string) string {
	last := len(names) - 1
	if last <= 0 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// bothOrAll returns the word that follows a list of flows.
func bothOrAll(flows []*flow) string {
	if len(flows) == 2 {
		return "both"
	}
	return "all"
}

// linkThreeClusters reports whether the names of the flows have more than two aliases.
func linkThreeClusters(names []string) bool {
	var aliases []string
	for _, name := range names {
		aliases = append(aliases, strings.Split(name, "->")...)
	}
	return len(sorted.Set(aliases)) > 2
}

// locationsOf returns the location that each flow has, without repetitions.
func locationsOf(flows []*flow, locate func(*flow) location) (all []location) {
	for _, f := range flows {
		if at := locate(f); !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all
}
