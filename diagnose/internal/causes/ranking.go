package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// strength says how well an explanation accounts for a symptom. The weakest comes first.
type strength int

const (
	noExplanation strength = iota

	// These are clues. They are shown beside a symptom, and claim nothing.
	recurringMessage // a message below WARN that no list knows
	possibleBug      // a bug of this release with the same symptom, which leaves no trace
	unappliedSetting
	suspectFact // a fact that speaks against an untested need
	unknownWarning
	invalidSetting
	unknownError
	harmfulGroup // another group of the task meets the condition of a bug

	// These supply the cause and the fix.
	loggedEffect // a timeout or a closed connection, which any of the following can lead to
	loggedBug
	loggedCause
	fatalCause   // the known error that has ended the task
	wrongSetting // MirrorMaker 2 ignores or misreads it, or it turns off the job that is not done
	refusedLogin // a client that cannot log in never gets as far as its settings

	// These are findings about the clusters, under which the symptom is listed.
	failedStep   // the first step of the walk that fails
	causeOfCheck // a cause that breakages or causesOf has for this very symptom
)

// An explanation is one possible reason for a symptom. The checks, the walk, the log, the settings and the known bugs
// each propose their own.
type explanation struct {
	strength strength
	// fit orders explanations of one strength. It is higher the more closely the evidence concerns the symptom.
	fit int

	origin *candidate         // the finding that states the explanation, or nil
	logged *mm2log.ErrorGroup // nil unless it comes from the log or from a task's stack trace
	text   string             // the cause, or what is suspect

	fixes     []repair.Fix
	fileFixes []finding.Fix // as check prints them
}

func (x explanation) namesCause() bool { return x.strength >= loggedEffect }

// leavesDoubt reports whether weaker explanations are still worth showing.
func (x explanation) leavesDoubt() bool { return x.strength <= loggedEffect }

// rank sorts the explanations of one symptom in place, and returns the best. Of equal ones, the first that was proposed wins.
func rank(proposed []explanation) (winner explanation) {
	if len(proposed) == 0 {
		return explanation{}
	}
	slices.SortStableFunc(proposed, func(a, b explanation) int {
		return cmp.Or(cmp.Compare(b.strength, a.strength), cmp.Compare(b.fit, a.fit))
	})
	return proposed[0]
}
