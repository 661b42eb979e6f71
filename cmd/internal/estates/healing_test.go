package estates

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// healing is what came of following an estate's printed fixes.
type healing struct {
	rounds     int // screens whose fixes changed the estate. Waiting, looking again and answering a question are no rounds.
	proseFixes int // fixes without a step that changes something
	takenBack  int // changes that a later round made again or reversed
	newSkips   int // groups that skip or miss records, and did not before
	// failure is empty if the estate was healed.
	failure       string
	isNotModelled bool
	// leavesUnseenHarm means that it has failed only by a harm which unreadable records would show.
	leavesUnseenHarm bool
	log              strings.Builder
}

const (
	maxScreens = 10
	// readingTime passes before each further screen, so that a fix without a wait is not judged in the same second.
	readingTime = 30 * time.Second
)

// healingStart returns the first look after a Round at which every cause that harms a group must show. It reports whether there is such
// a look, and a cause does more to a group then than to give it duplicates.
func healingStart(s *flows.Scenario, o *flows.Outcome) (moment time.Duration, needsFix bool) {
	for look := range flows.LookDelays {
		delay := s.LookDelay(look)
		areAllDue, isGrave := delay >= flows.Round+s.Slack(), false
		for i, p := range s.Plantings {
			c := presentCause{victims: o.Victims[i][look], age: delay, dueAfter: s.DueAfter(p.Cause, true)}
			areAllDue = areAllDue && (c.isDue() || len(c.victims) == 0)
			isGrave = isGrave || len(c.victims.Of(^flows.Repeats)) > 0
		}
		if areAllDue {
			return s.LookAt(look), isGrave
		}
	}
	return 0, false
}

// healer follows the screens of one estate.
type healer struct {
	follower
	*healing
	changed map[gate.Effect]bool // by earlier rounds, without the values
	// lostBefore has the groups that skipped or missed records at the beginning, or have been counted since.
	lostBefore      map[string]bool
	hasWaitedInVain bool
	isNarrowed      bool // the last screen was for named groups
}

// heal follows the screens until one ends with exit code 0, or gives nothing to follow.
func heal(s *flows.Scenario, begin time.Duration, dir string) (*healing, error) {
	site, err := serve(s, dir)
	if err != nil {
		return nil, err
	}
	h := &healer{follower: follower{site: site, scenario: s, dir: dir}, healing: &healing{}, changed: map[gate.Effect]bool{}}
	site.RunUntil(begin)
	site.With((*flows.Estate).DropPlans)
	h.lostBefore = h.losingGroups()
	switch err := h.followScreens(); {
	case err != nil:
		h.failure, h.isNotModelled = err.Error(), errors.Is(err, errNotModelled)
		if refused, is := errors.AsType[*refusal](err); is {
			h.log.WriteString(refused.output)
		}
	default:
		h.judge()
	}
	return h.healing, site.Close()
}

func (h *healer) followScreens() error {
	args, err := h.site.Arguments(h.scenario.OwnInput())
	for range maxScreens {
		if err != nil {
			return err
		}
		s := diagnose(h.site, args)
		fmt.Fprintf(&h.log, "$ mm2doctor diagnose %s\n%s\n", strings.Join(args, " "), s.text)
		if s.exitCode == 0 {
			h.isNarrowed = slices.Contains(args, "--group")
			return nil
		}
		args, err = h.followScreen(s)
		h.countNewSkips()
		if err == nil {
			h.checkWait(s)
		}
	}
	return fmt.Errorf("no exit code 0 after %d screens", maxScreens)
}

var (
	diagnoseCommand = regexp.MustCompile(`mm2doctor diagnose .*`)
	waitFlag        = regexp.MustCompile(` --wait (\S+)`)
)

// followScreen carries out the fixes, waits as long as the screen says, and returns the arguments of its verification.
func (h *healer) followScreen(s screen) ([]string, error) {
	wait, didAct, err := h.followFixes(s)
	if err != nil {
		return nil, err
	}
	command := diagnoseCommand.FindString(s.beside(term.LabelVerify))
	if s.report == nil { // a worker that is starting refuses the connection, and one would try again
		h.site.With(func(e *flows.Estate) { didAct = didAct || e.IsStarting() })
	}
	switch {
	case s.report == nil && didAct, command == "" && didAct:
		args, _ := h.site.Arguments(h.scenario.OwnInput())
		command = "mm2doctor diagnose " + strings.Join(quoted(args), " ")
	case command == "" || s.report == nil:
		return nil, errors.New("the screen has nothing to follow")
	case strings.Contains(command, "mm2.log"):
		return nil, errors.New("the screen only asks for the log")
	}
	if flag := waitFlag.FindStringSubmatch(command); flag != nil { // one look at its end takes the place of hundreds
		limit, err := time.ParseDuration(flag[1])
		if err != nil {
			return nil, err
		}
		wait, command = max(wait, limit), strings.Replace(command, flag[0], "", 1)
	}
	h.site.With(func(e *flows.Estate) { e.RunUntil(e.Elapsed() + max(wait, readingTime)) })
	if h.service != "" { // its last round takes the place of all those during the wait
		if err := h.setOffsets(h.service, nil); err != nil {
			return nil, err
		}
	}
	args, err := h.arguments(command)
	if err != nil {
		return nil, err
	}
	return args[1:], nil
}

func quoted(args []string) (words []string) {
	for _, arg := range args {
		words = append(words, finding.ShellQuote(arg))
	}
	return words
}

// followFixes carries out the screen's fixes from top to bottom. It returns the printed wait, and whether anything was done.
func (h *healer) followFixes(s screen) (wait time.Duration, didAct bool, _ error) {
	var remedies []answer.Remedy
	if s.report != nil {
		remedies, _ = answer.Of(s.report).Remedies(s.report)
	}
	remedies = slices.DeleteFunc(remedies, func(r answer.Remedy) bool { return r.Fix == nil })
	hasChanged := false
	if len(remedies) == 0 || answer.Of(s.report).Lead == nil {
		text := s.beside(term.LabelFix)
		if hasChanged = h.followProse(text, nil); !hasChanged && len(remedies) == 0 && text != "" && !s.asksToWait() {
			h.proseFixes++
		}
	}
	didAct = h.grantReadIfTold(s.text)
	for _, remedy := range remedies {
		groups := groupsOf(s, remedy)
		if isIgnored, err := h.answerWithIgnore(s, remedy, groups); err != nil {
			return 0, false, err
		} else if isIgnored {
			didAct = true
			continue
		}
		hasAnswered, err := h.declareHome(remedy.Fix.Text)
		if didAct = didAct || hasAnswered; err != nil {
			return 0, false, err
		}
		if all := answer.ApplicableFixes(s.report, remedy.Causes[0]); hasAnswered && len(all) > 1 && render.IsConditionalRewind(all[1]) {
			remedy.Fix = all[1] // the step for its answer
		}
		wait = max(wait, time.Duration(remedy.Fix.WaitSeconds)*time.Second)
		changed, err := h.followFix(remedy, groups)
		if hasChanged = hasChanged || changed; err != nil {
			return 0, false, err
		}
	}
	count(&h.rounds, hasChanged)
	return wait, didAct || hasChanged, nil
}

func groupsOf(s screen, remedy answer.Remedy) (groups []string) {
	for _, cause := range remedy.Causes {
		groups = append(groups, answer.Of(s.report).GroupsOf(cause)...)
	}
	return groups
}

// followFix reports whether it has changed the estate.
func (h *healer) followFix(remedy answer.Remedy, groups []string) (bool, error) {
	fix := remedy.Fix
	didAct := h.followProse(fix.Text, groups)
	if !slices.ContainsFunc(fix.Steps, changesSomething) {
		count(&h.proseFixes, !questionOfHome.MatchString(fix.Text))
		return didAct, nil
	}
	h.countTakenBack(fix)
	for _, step := range fix.Steps {
		if err := h.do(step, remedy.Causes[0]); err != nil {
			return false, err
		}
	}
	return true, nil
}

func changesSomething(step finding.FixStep) bool {
	return len(step.Effects) > 0 || len(step.Properties) > 0 || removesQuota(step)
}

func (h *healer) countTakenBack(fix *finding.Fix) {
	var changes []gate.Effect
	for _, step := range fix.Steps {
		for _, effect := range step.Effects {
			if effect.Action == gate.Set || effect.Action == gate.Rewind || effect.Action == gate.Delete {
				changes = append(changes, gate.Effect{Object: effect.Object, Field: effect.Field})
			}
		}
	}
	// A list can gain one name in each round.
	isList := func(change gate.Effect) bool {
		return strings.HasPrefix(change.Field, "groups") || change.Field == "topics"
	}
	if slices.ContainsFunc(changes, func(change gate.Effect) bool { return h.changed[change] && !isList(change) }) {
		h.takenBack++
	}
	for _, change := range changes {
		h.changed[change] = true
	}
}

func (h *healer) losingGroups() map[string]bool {
	losing := map[string]bool{}
	h.site.With(func(e *flows.Estate) {
		for group, fate := range e.Fates() {
			losing[group] = fate.Harm&(flows.Skips|flows.Misses) != 0
		}
	})
	return losing
}

func (h *healer) countNewSkips() {
	for group, isLosing := range h.losingGroups() {
		if isLosing && !h.lostBefore[group] {
			h.newSkips++
			h.lostBefore[group] = true
			fmt.Fprintf(&h.log, "(%s now skips or misses records)\n\n", group)
		}
	}
}

// checkWait is for a screen that has been followed. If it said to wait, the offsets that it promised must have come.
func (h *healer) checkWait(s screen) {
	if !s.isPending() || !s.saysToWait() || shows(s.text, oneOffReason) {
		return
	}
	var fates flows.Fates
	h.site.With(func(e *flows.Estate) { fates = e.Fates() })
	for _, group := range slices.Sorted(slices.Values(s.groupsIn(answer.Pending))) {
		if fates[group].Harm&flows.LacksOffset != 0 {
			h.hasWaitedInVain = true
			fmt.Fprintf(&h.log, "(%s has no offset after the wait)\n\n", group)
		}
	}
}

// judge is for an estate whose last screen had exit code 0.
func (h *healer) judge() {
	var remaining flows.Victims
	var unseen flows.Victims
	h.site.With(func(e *flows.Estate) { unseen, remaining = e.UnseenHarm(), e.RemainingHarm() })
	for _, group := range h.excused {
		delete(remaining, group)
	}
	if h.service != "" { // the estate only knows whether MirrorMaker 2 renews an offset
		remaining = remaining.Of(^flows.NotRenewed)
	}
	fmt.Fprintln(&h.log, "still harmed:", remaining)
	isUnseen := func(group string) bool { return remaining[group]&^unseen[group] == 0 }
	hasOtherFlaw := h.newSkips > 0 || h.hasWaitedInVain || h.rounds > len(h.scenario.Plantings)
	h.leavesUnseenHarm = len(remaining) > 0 && areAll(slices.Collect(maps.Keys(remaining)), isUnseen) && !hasOtherFlaw
	switch {
	case len(remaining) > 0 && h.isNarrowed:
		h.failure = "Verify looks only at named groups, and a fault is left"
	case len(remaining) > 0:
		h.failure = "exit code 0, and a fault is left"
	case h.newSkips > 0:
		h.failure = "a new skip"
	case h.hasWaitedInVain:
		h.failure = "a wait that brings no offset"
	case h.rounds > len(h.scenario.Plantings):
		h.failure = "more rounds than causes"
	}
}
