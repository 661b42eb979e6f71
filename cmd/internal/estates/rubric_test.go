package estates

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// grade is that of a screen. The later ones are worse.
type grade int

const (
	unscored grade = iota // too early for a cause to show, or while MirrorMaker 2 starts
	right
	deciding // the input cannot show a cause, and the screen has the command that does
	wrong
	falseAlarm
	falseExit0
)

func (g grade) String() string {
	return [...]string{"unscored", "right", "deciding", "wrong", "false alarm", "false exit code 0"}[g]
}

// mark is a grade with its reason.
type mark struct {
	grade grade
	why   string
	// isHealthyLook is set if no group would come to harm, so that the screen could be a false alarm.
	isHealthyLook bool
}

func markf(g grade, format string, args ...any) mark {
	return mark{grade: g, why: fmt.Sprintf(format, args...)}
}

// truth is what a screen is graded against. With --group, it has only that group.
type truth struct {
	causes []presentCause
	// fates has the harm that lasted for the whole run of the command.
	fates flows.Fates
	// unavoidable has the harm that no cause explains: MirrorMaker 2's own, or what a cure has left.
	unavoidable flows.Victims
	// unseen has the harm that only unreadable records would show. It is not in fates, nor among the victims.
	unseen   flows.Victims
	stranded map[string]bool // see flows.Outcome
	// filtered has the groups that are out of scope by the filter. They are not in fates, and need only be named.
	filtered   []string
	seesWorker bool
	// isWorkerDead means that the only input is a URL at which nothing answers.
	isWorkerDead bool
	hasOwnLogin  bool // and not MirrorMaker 2's
	isStarting   bool
	sinceStart   time.Duration // of MirrorMaker 2's tasks; 0 if that is long ago
	hasOldBugs   bool          // the release has KAFKA-15905, which any restart sets off
	hasCrashed   bool          // in its past, which has rewound the offset syncs
	// isAfterCure means that causes has the cured ones, without victims. Their traces may remain.
	isAfterCure bool
	sinceCure   time.Duration
	slack       time.Duration // of the scenario
}

// presentCause is a planted cause at the moment of a look.
type presentCause struct {
	*flows.Cause
	victims flows.Victims
	// harmsLater has the groups that are victims at this look or a later one.
	harmsLater    flows.Victims
	age, dueAfter time.Duration
	isInNoInput   bool
	// isHistory means that it has ceased, and that another cause keeps all its victims from recovering.
	isHistory bool
}

// isDue reports whether the cause must show. One that shows only by a missed round needs a victim that has missed something.
func (c presentCause) isDue() bool {
	hasLeftTrace := c.dueAfter == 0 || len(c.victims.Of(^flows.NotRenewed)) > 0
	return c.age >= c.dueAfter && hasLeftTrace && !c.isInNoInput && !c.isHistory
}

func (t truth) String() string {
	var lines []string
	for _, c := range t.causes {
		switch {
		case t.isAfterCure:
			lines = append(lines, fmt.Sprintf("%s: cured %s ago", c.Name, t.sinceCure))
		case c.isDue():
			lines = append(lines, fmt.Sprintf("%s: harms %s", c.Name, c.victims))
		default:
			lines = append(lines, fmt.Sprintf("%s: need not show yet; harms %s", c.Name, c.victims))
		}
	}
	if len(t.unavoidable) > 0 {
		lines = append(lines, "harmed without a cause, or only for a moment: "+t.unavoidable.String())
	}
	if len(t.unseen) > 0 {
		lines = append(lines, "only unreadable records would show: "+t.unseen.String())
	}
	return strings.Join(append(lines, "a failover now would cost records or an offset for "+t.suffering(flows.Loses).String()), "\n")
}

func (t truth) suffering(harm flows.Harm) flows.Victims {
	victims := flows.Victims{}
	for group, fate := range t.fates {
		if fate.Harm&harm != 0 {
			victims[group] = fate.Harm & harm
		}
	}
	return victims
}

func (t truth) hasGroup(is func(flows.Fate) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.fates)), is)
}

// retireNewPartition is for a target that has all partitions. A group whose offset is not renewed then lacks it for that reason alone.
func (t *truth) retireNewPartition() {
	isUnrenewed := func(group string) bool {
		return slices.ContainsFunc(t.causes, func(c presentCause) bool { return !c.AddsPartition && c.victims[group]&flows.NotRenewed != 0 })
	}
	for i, c := range t.causes {
		t.causes[i].isHistory = c.AddsPartition && areAll(slices.Collect(maps.Keys(c.victims)), isUnrenewed)
	}
}

func areAll(groups []string, is func(group string) bool) bool {
	return !slices.ContainsFunc(groups, func(group string) bool { return !is(group) })
}

// required returns the causes that the screen must show.
func (t truth) required() []presentCause {
	return slices.DeleteFunc(slices.Clone(t.causes), func(c presentCause) bool { return !c.isDue() || len(c.victims) == 0 })
}

// grade applies the rubric in fixtures/README.md.
func (t truth) grade(s screen) mark {
	required, losing := t.required(), t.suffering(flows.Loses)
	isHarmAhead := slices.ContainsFunc(t.causes, func(c presentCause) bool { return len(c.harmsLater) > 0 })
	// Duplicates alone are a warning, with exit code 0.
	grave := slices.IndexFunc(required, func(c presentCause) bool { return len(c.victims.Of(^flows.Repeats)) > 0 })
	ofOneOffs := t.faultOfOneOffs(s)
	switch {
	case s.exitCode == 0 && len(losing) > 0:
		return markf(falseExit0, "a failover would harm %s", losing)
	case s.exitCode == exit.Finding && s.report != nil && t.hasOnlyOrdinaryOperation():
		return markf(wrong, "takes an ordinary operation for an error: %s", s.verdict())
	case t.isStarting:
		return markf(unscored, "MirrorMaker 2 is starting")
	case s.exitCode == 0 && grave >= 0:
		return markf(falseExit0, "%s: harms %s", required[grave].Name, required[grave].victims)
	case s.deletesTopic() && !t.mayLackRecords():
		return markf(wrong, "its fix deletes a topic, although the target lacks no record")
	case ofOneOffs.grade != unscored:
		return ofOneOffs
	case len(required) > 0:
		return t.gradeFault(s, required)
	case isHarmAhead && len(t.untrueAlarms(s)) > 0:
		return markf(wrong, "names what was not planted:%s", listCodes(t.untrueAlarms(s)))
	case isHarmAhead:
		return markf(unscored, "no cause need show yet")
	case len(t.unavoidable.Of(flows.Loses)) > 0, len(t.suffering(flows.Skips|flows.Misses)) > 0:
		return markf(unscored, "a group is harmed without a cause")
	case t.hasGroup(func(f flows.Fate) bool { return f.HasHoles }):
		return markf(unscored, "the target lacks records that the groups have consumed")
	case len(losing) > 0:
		return t.gradeWaiting(s)
	case len(t.fates) == 1 && t.hasGroup(func(f flows.Fate) bool { return f.HasNoCommit }):
		return markf(unscored, "the named group has no commit")
	case t.hasGroup(func(f flows.Fate) bool { return f.LacksNewPartition }):
		return markf(unscored, "the target lacks a partition in which a group has no commit yet")
	}
	m := t.gradeHealthy(s)
	m.isHealthyLook = true
	return m
}

// hasOnlyOrdinaryOperation reports whether nothing is amiss but a start of MirrorMaker 2 or a replaced worker.
func (t truth) hasOnlyOrdinaryOperation() bool {
	hasFault := slices.ContainsFunc(t.causes, func(c presentCause) bool { return !c.IsOrdinary })
	isHarmedAnyway := len(t.unavoidable.Of(flows.Skips|flows.Misses|flows.LacksOffset)) > 0
	return (t.isStarting || len(t.causes) > 0 && !t.isAfterCure) && !hasFault && !isHarmedAnyway
}

// mayLackRecords reports whether replicating again could be needed, which is the only reason here to delete a topic of MirrorMaker 2.
func (t truth) mayLackRecords() bool {
	hasLostRecords := t.hasGroup(func(f flows.Fate) bool { return f.HasHoles || f.Harm&flows.Misses != 0 })
	return hasLostRecords || slices.ContainsFunc(t.causes, func(c presentCause) bool { return shows("replicate it again", c.Fix) })
}

// gradeWaiting is for groups that are new or were cured, and have yet to get their offsets or records.
func (t truth) gradeWaiting(s screen) mark {
	if untrue := t.untrueAlarms(s); len(untrue) > 0 {
		return markf(wrong, "names what was not planted:%s", listCodes(untrue))
	}
	if !t.seesWorker && s.asksForWorker() { // a filter looks the same
		return mark{grade: deciding}
	}
	isLedByWarning := strings.HasPrefix(s.text, "DEGRADED")
	if !s.isPending() && !s.asksToWait() && !isLedByWarning && !t.isBrokenOnlyByLogStart(s) {
		return markf(wrong, "does not say to wait: %s", s.verdict())
	}
	return mark{grade: right}
}

// isBrokenOnlyByLogStart reports whether the errors are about offsets that really are below the target's log start.
func (t truth) isBrokenOnlyByLogStart(s screen) bool {
	broken := s.groupsIn(answer.Broken)
	return len(broken) > 0 && areAll(broken, func(group string) bool {
		cause := s.rows[group].Finding
		return t.fates[group].IsBelowLogStart && cause != nil && cause.Code == codes.TargetOffsetOutOfRange
	})
}

func (t truth) gradeHealthy(s screen) mark {
	isCureUnderWay := t.isAfterCure && t.sinceCure < flows.Round+t.slack+time.Minute // a restart takes its time too
	if mayWait := s.isPending() && (isCureUnderWay || t.hasJustStarted() || t.awaitsOnlyDiscovery(s)); s.exitCode != 0 && !mayWait {
		return markf(falseAlarm, "exit code %d%s", s.exitCode, listCodes(t.alarmsBeyondDesign(s)))
	}
	if untrue := t.untrueAlarms(s); len(untrue) > 0 {
		return markf(wrong, "names what was not planted:%s", listCodes(untrue))
	}
	if s.isPending() {
		return mark{grade: right}
	}
	return t.gradeRows(s, mark{grade: right}, nil)
}

func (t truth) awaitsOnlyDiscovery(s screen) bool {
	pending := s.groupsIn(answer.Pending)
	return len(pending) > 0 && areAll(pending, func(group string) bool { return t.fates[group].AwaitsDiscovery })
}

func (t truth) hasJustStarted() bool { return t.sinceStart > 0 && t.sinceStart < flows.Round+t.slack }

func listCodes(all []finding.Code) (text string) {
	for _, code := range slices.Compact(slices.Sorted(slices.Values(all))) {
		text += " " + code.String()
	}
	return text
}

func (t truth) gradeFault(s screen, required []presentCause) mark {
	if untrue := t.untrueAlarms(s); len(untrue) > 0 {
		return markf(wrong, "names what was not planted:%s", listCodes(untrue))
	}
	result := mark{grade: right}
	var hidden []*flows.Cause
	for _, c := range required {
		switch isHidden := !t.seesWorker && c.Trace != flows.InOffsets && c.Trace != flows.InLag; {
		case s.names(c.Cause) && s.hasFixFor(c.Cause):
		case isHidden && s.asksForWorker(), t.isWorkerDead && s.asksForAddresses(), t.asksForOwnACL(s, c):
			result.grade, hidden = deciding, append(hidden, c.Cause)
		case s.names(c.Cause):
			return markf(wrong, "has no fix for: %s", c.Name)
		default:
			return markf(wrong, "does not name: %s", c.Name)
		}
	}
	return t.gradeRows(s, result, hidden)
}

// asksForOwnACL reports whether an ACL hides a group from mm2doctor too, which has a login of its own or does not know MirrorMaker 2's.
func (t truth) asksForOwnACL(s screen, c presentCause) bool {
	return (t.hasOwnLogin || !t.seesWorker) && slices.Contains(c.Symptoms, codes.EvidenceDenied) && s.hasCode(codes.EvidenceDenied)
}

// gradeRows returns the given mark, unless a group's row is wrong.
func (t truth) gradeRows(s screen, otherwise mark, hidden []*flows.Cause) mark {
	if s.report == nil { // an error message is about all groups
		return otherwise
	}
	for _, group := range t.filtered {
		if _, hasRow := s.rows[group]; !hasRow {
			return markf(wrong, "has no row for a group that the filter leaves out (%s)", group)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(t.fates)) {
		if fault := t.faultOfRow(s, group, hidden); fault != "" {
			return markf(wrong, "%s", fault)
		}
	}
	return otherwise
}

// isOfDesign reports whether a code is true of a group because of how MirrorMaker 2 works: it causes many duplicates, and cannot
// translate every offset.
func (t truth) isOfDesign(code finding.Code, f flows.Fate) bool {
	switch code {
	case codes.OffsetBeforeOldestSync, codes.TooManyDuplicates:
		return f.IsCoarse || f.Harm&flows.LacksOffset != 0
	case codes.OffsetSyncRewound:
		return t.hasCrashed && (f.IsCoarse || f.Harm&flows.LacksOffset != 0)
	case codes.KnownBug:
		return t.hasOldBugs
	}
	return false
}

func (t truth) alarmsBeyondDesign(s screen) []finding.Code {
	return slices.DeleteFunc(s.alarms(), func(code finding.Code) bool {
		return t.hasGroup(func(f flows.Fate) bool { return t.isOfDesign(code, f) })
	})
}

// untrueAlarms returns the warnings and errors that are neither a cause of the estate nor a symptom of one.
func (t truth) untrueAlarms(s screen) []finding.Code {
	return slices.DeleteFunc(t.alarmsBeyondDesign(s), func(code finding.Code) bool {
		isOfCause := slices.ContainsFunc(t.causes, func(c presentCause) bool {
			return slices.Contains(c.Codes, code) || slices.Contains(c.Symptoms, code)
		})
		isNew := code == codes.GroupNotYetDiscovered && t.hasGroup(func(f flows.Fate) bool { return f.IsNew })
		return isOfCause || isNew
	})
}

// outweighsLackOfOffset is the harm of a cause beside which a row must not only say that MirrorMaker 2 cannot translate the offset.
const outweighsLackOfOffset = flows.Skips | flows.Misses | flows.LacksOffset

// faultOfRow returns "" if the group's row has a cause that harms it, or a tick if none does. A hidden cause need not be in the row.
func (t truth) faultOfRow(s screen, group string, hidden []*flows.Cause) string {
	row, hasRow := s.rows[group]
	isTicked := !hasRow || row.State == answer.OK || row.State == answer.Neutral
	var harming *presentCause
	for _, c := range t.causes {
		if c.harmsLater[group] == 0 {
			continue
		}
		isNamed := row.Finding != nil && slices.Contains(c.Codes, row.Finding.Code)
		needsNoCode := slices.Contains(hidden, c.Cause) || shows(s.text, c.Words) || row.Finding == nil && s.names(c.Cause)
		if isNamed || !isTicked && needsNoCode {
			return ""
		}
		if c.isDue() && c.victims[group] != 0 {
			harming = &c
		}
	}
	fate := t.fates[group]
	isHarmedLater := slices.ContainsFunc(t.causes, func(c presentCause) bool { return c.harmsLater[group] != 0 })
	mayBeHarmed := isHarmedLater || t.unavoidable[group]&flows.Loses != 0 || fate.Harm != 0 || fate.HasHoles || fate.LacksNewPartition
	hasOwnWarning := row.Finding != nil && t.isOfDesign(row.Finding.Code, fate)
	switch {
	case hasOwnWarning && t.unavoidable[group]&flows.Repeats != 0: // that harms it too
	case hasOwnWarning && fate.Harm&flows.LacksOffset != 0 && harming != nil && harming.victims[group]&outweighsLackOfOffset == 0:
	case harming != nil && isTicked:
		return fmt.Sprintf("ticks a victim of: %s (%s)", harming.Name, group)
	case harming != nil:
		return fmt.Sprintf("gives another cause to a victim of: %s (%s)", harming.Name, group)
	case row.State == answer.Pending && t.hasJustStarted():
	case fate.HasBacklog && t.showsLagOfQuota(row):
	case !isTicked && !mayBeHarmed && !hasOwnWarning:
		return fmt.Sprintf("marks a group that no cause harms (%s)", group)
	}
	return ""
}

// showsLagOfQuota reports whether a quota is effective, and the row says no more than that records wait.
func (t truth) showsLagOfQuota(row answer.Row) bool {
	isThrottled := !t.isAfterCure && slices.ContainsFunc(t.causes, func(c presentCause) bool { return c.Trace == flows.InLag })
	return isThrottled && (row.State == answer.Pending || row.Finding != nil && row.Finding.Code == codes.ReplicationLagging)
}
