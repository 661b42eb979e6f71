package planner

import (
	"fmt"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// message is the text of a problem for the operator: what it concerns, what is wrong, and how to fix it.
type message struct {
	subject finding.Subject
	topics  []string // with the slug, they identify a warning from one plan to the next
	reason  string
	fix     advice
}

// statement is a problem as a plan reports it: its code and slug, with its message.
type statement struct {
	class
	message
}

// state converts a problem to the statement that the plan reports.
func (d *Draft) state(p problem) statement { return statement{p.class(), p.describe(d)} }

// advice is what the operator can do about a problem, with the command-line options that the text recommends.
type advice struct {
	text    string
	options []option.Option
}

func (a advice) String() string { return a.text }

// advise formats advice, and notes the options among args, including those of other advice. A flag that the running
// command need not offer is plain text:
//
//	advise("add %s, or omit --require-proof, or use translate --no-records", option.AllowSkip)
func advise(format string, args ...any) advice {
	a := advice{text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		switch arg := arg.(type) {
		case option.Option:
			a.options = append(a.options, arg)
		case advice:
			a.options = append(a.options, arg.options...)
		}
	}
	return a
}

// ownOffsets are the flags that set offsets which the operator has chosen on the target.
var ownOffsets = advise("%s FILE %s", option.FromFile, option.TargetOffsets)

func (u unknownFact) describe(*Draft) message { return cannotDetermine(u.what(), u.reason) }

// what names the missing data, as a phrase that follows "cannot determine".
func (u unknownFact) what() string {
	switch cluster := u.cluster.Alias; u.fact {
	case groupMembers:
		return fmt.Sprintf("whether group %s exists and has members on %s", u.group, cluster)
	case groupType:
		return fmt.Sprintf("the type of group %s on %s", u.group, cluster)
	case currentOffset:
		return fmt.Sprintf("the committed offset of group %s in %s on %s", u.group, u.at, cluster)
	case currentShareProgress:
		return fmt.Sprintf("the progress of share group %s in %s on %s", u.group, u.at, cluster)
	case groupOffsets:
		return fmt.Sprintf("the committed offsets of group %s on %s", u.group, cluster)
	case shareGroupProgress:
		return fmt.Sprintf("the progress of share group %s on %s", u.group, cluster)
	case topicExistence:
		return fmt.Sprintf("whether topic %s exists on %s", u.at.Topic, cluster)
	case partitionExistence:
		return fmt.Sprintf("whether %s exists on %s", u.at, cluster)
	case partitionCount:
		return fmt.Sprintf("how many partitions %s has", u.at.Topic)
	default:
		return fmt.Sprintf("the log start and end offsets of %s on %s", u.at, cluster)
	}
}

// cannotDetermine returns the message for data that could not be read. It advises granting an ACL if access was denied,
// and otherwise trying again.
func cannotDetermine(what string, reason *snapshot.UnknownReason) message {
	fix := advise("try again; -v shows what could not be read")
	if reason.HasCode(snapshot.ReasonDenied) {
		fix = advise("grant mm2doctor's user permission to read it (mm2doctor diagnose shows the ACL under MM2D-003), then plan again")
	}
	return message{reason: "cannot determine " + what + ": " + reason.String(), fix: fix}
}

// maxListed is how many names a sentence lists before it counts the rest.
const maxListed = 5

// abbreviatedList joins the first maxListed distinct names in alphabetical order, and counts the rest.
func abbreviatedList(names []string) string { return flow.JoinTruncated(sorted.Set(names), maxListed) }

// count formats a number with its noun, such as "1 record" or "3 records".
func count[N int | int64](n N, noun string) string { return finding.CountWithNoun(int(n), noun) }

func formatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }

// ageOf formats how long before the plan's reference time a Unix timestamp in milliseconds lies.
func (d *Draft) ageOf(ms int64) string { return finding.FormatAge(max(0, d.now-ms)) }

// didYouMean returns the beginning of a piece of advice, such as "did you mean orders? Otherwise ", or "".
func didYouMean[T any](all []T, nameOf func(T) string, typed string) string {
	var names []string
	for _, x := range all {
		if name := nameOf(x); name != typed { // never suggest the typo itself: the snapshot lists every --group name, even unknown ones
			names = append(names, name)
		}
	}
	near := finding.SimilarNames(names, typed)
	if len(near) == 0 {
		return ""
	}
	return "did you mean " + strings.Join(near, " or ") + "? Otherwise "
}
