package estates

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// access is what mm2doctor may read in an estate.
type access struct{ hidesWorkerTopics, hidesRecords bool }

var allAccess = []access{{}, {hidesWorkerTopics: true}, {hidesRecords: true}, {true, true}}

func accessTo(s *flows.Scenario) access { return access{s.HidesWorkerTopics, s.HidesRecords} }

func (a access) String() string {
	return [...]string{"nothing", "the worker's topics", "the applications' topics", "both"}[slices.Index(allAccess, a)]
}

type accessAndInput struct {
	access access
	input  inputKind
}

// hideUnseen is for an estate whose records cannot be read. A screen need not show the harm that only they would, but it may.
func (t *truth) hideUnseen() {
	t.unseen = flows.Victims{}
	for group, fate := range t.fates {
		unseen := fate.Harm & fate.Unseen
		if unseen == 0 {
			continue
		}
		t.unseen[group], fate.Harm = unseen, fate.Harm&^unseen
		t.fates[group] = fate
		t.unavoidable[group] |= unseen
		for _, c := range t.causes {
			if c.victims[group]&unseen != 0 {
				c.victims[group] &^= unseen
			}
			maps.DeleteFunc(c.victims, func(_ string, harm flows.Harm) bool { return harm == 0 })
		}
	}
}

// writeByAccess writes nothing if everything can be read in all estates.
func (s *score) writeByAccess(w io.Writer) {
	if len(s.byAccess) <= len(inputKinds) && s.byAccess[accessAndInput{input: ownInput}] != nil {
		return
	}
	fmt.Fprint(w, "\nunreadable\tinput"+columns)
	for _, a := range allAccess {
		for _, kind := range inputKinds {
			fmt.Fprintf(w, "%s\t%s\t%s\n", a, kind, entry(s.byAccess, accessAndInput{a, kind}))
		}
	}
	fmt.Fprintf(w, "\nIn %d estates, only unreadable records would show a harm. Of those, %d have exit code 0 beside it, which is not counted as false: %v\n",
		s.withUnseenHarm, len(s.passedUnseen), s.passedUnseen)
}
