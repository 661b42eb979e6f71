package estates

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// view is how an estate is diagnosed.
type view struct {
	input      flows.Input
	isForGroup bool
}

func (v view) String() string {
	if v.isForGroup {
		return string(v.input) + ", --group"
	}
	return string(v.input)
}

// moment is when it is diagnosed. Its delay is one of flows.LookDelays, in place of which an estate may have its own.
type moment struct {
	isAfterCure bool
	delay       time.Duration
}

func (m moment) look() int { return slices.Index(flows.LookDelays, m.delay) }

// in returns the moment with the estate's own delay, which is only for printing.
func (m moment) in(s *flows.Scenario) moment { return moment{m.isAfterCure, s.LookDelay(m.look())} }

func (m moment) String() string {
	if m.isAfterCure {
		return fmt.Sprint(m.delay, " after the cure")
	}
	return fmt.Sprint(m.delay, " after the planting")
}

// look is one graded screen.
type look struct {
	view
	moment
	mark
	breach breach
	alerts []string // critical ones, only in an estate without a cause
	// hasUnseenHarm means that only records which cannot be read would show a harm, and passesUnseen that the exit code is 0 beside it.
	hasUnseenHarm, passesUnseen bool
	mustShowCause               bool
	height, causes              int // of the screen
	// truth and screen are kept only for a failure.
	truth  string
	screen string
}

// observer looks at one estate.
type observer struct {
	scenario   *flows.Scenario
	outcome    *flows.Outcome
	site       *flows.Site
	group      string // for --group
	checksLaws bool
	answers    follower // has the lines that were printed for one-offs
	// fates are those at fatesAt, since most looks take no simulated time.
	fates   flows.Fates
	fatesAt time.Duration
}

// observe plays a scenario with its cure, and grades the screens of the wanted views and moments.
func observe(s *flows.Scenario, outcome *flows.Outcome, dir string, how looking) (looks []look, err error) {
	site, err := serve(s, dir)
	if err != nil {
		return nil, err
	}
	o := &observer{scenario: s, outcome: outcome, site: site, checksLaws: how.checksLaws}
	o.group = o.chooseGroup()
	o.answers.dir = filepath.Join(dir, "answers") // where only --settings finds them
	site.With(func(e *flows.Estate) { e.At(s.CuredAt(), s.Cure) })
	for _, m := range allMoments {
		for _, v := range viewsOf(s, m) {
			if !how.isWanted(v, m) {
				continue
			}
			l, err := o.look(v, m)
			if err != nil {
				site.Close()
				return nil, err
			}
			looks = append(looks, l)
		}
	}
	return looks, site.Close()
}

// serve returns the site at the end of its warm-up, when its Connect worker has a URL.
func serve(s *flows.Scenario, dir string) (*flows.Site, error) {
	site, err := flows.Serve(s, dir)
	if err == nil {
		site.RunUntil(s.WarmUp - 3*time.Minute)
		site.RunUntil(s.WarmUp)
	}
	return site, err
}

var allMoments = func() (moments []moment) {
	for _, isAfterCure := range []bool{false, true} {
		for _, delay := range flows.LookDelays {
			moments = append(moments, moment{isAfterCure, delay})
		}
	}
	return moments
}()

// viewsOf saves time with --group: it has one of the two inputs in each estate, and no look after the cure.
func viewsOf(s *flows.Scenario, m moment) []view {
	views := []view{{input: s.OwnInput()}, {input: flows.TwoAddresses}}
	switch {
	case m.isAfterCure && len(s.Plantings) == 0:
		return nil
	case m.isAfterCure:
		return views
	}
	return append(views, view{input: views[s.Seed%2].input, isForGroup: true})
}

// chooseGroup returns a victim in two of three estates that have one, and otherwise any group that has run from the beginning.
func (o *observer) chooseGroup() string {
	var candidates []string
	for _, atLooks := range o.outcome.Victims {
		for _, victims := range atLooks {
			candidates = slices.AppendSeq(candidates, maps.Keys(victims))
		}
	}
	if len(candidates) == 0 || o.scenario.Seed%3 == 0 {
		candidates = nil
		for _, app := range o.scenario.Apps {
			if o.scenario.IsEstablished(app) {
				candidates = append(candidates, app.Group)
			}
		}
	}
	candidates = slices.Compact(slices.Sorted(slices.Values(candidates)))
	return candidates[o.scenario.Seed/6%uint64(len(candidates))]
}

func (o *observer) look(v view, m moment) (look, error) {
	from := o.scenario.PlantedAt()
	if m.isAfterCure {
		from = o.scenario.CuredAt()
	}
	o.site.RunUntil(from + o.scenario.LookDelay(m.look()))
	args, err := o.site.Arguments(v.input)
	if err != nil {
		return look{}, err
	}
	if v.isForGroup {
		args = append(args, "--group", o.group)
	}
	t, s := o.run(v, m, args)
	l := look{view: v, moment: m, mark: t.grade(s), hasUnseenHarm: len(t.unseen) > 0, passesUnseen: len(t.unseen) > 0 && s.exitCode == 0}
	l.mustShowCause, l.height = len(t.required()) > 0 && !t.isStarting, s.height
	l.causes = len(causeLabel.FindAllString(s.text, -1))
	var screens string
	if l.mark, screens, err = o.answerQuestions(l, t, s, args); err != nil {
		return look{}, err
	}
	if len(o.scenario.Plantings) == 0 && !v.isForGroup {
		if l.alerts, err = s.criticalAlerts(); err != nil {
			return look{}, err
		}
	}
	if o.checksLaws && !v.isForGroup {
		l.breach = breachOf(o.scenario, s, func() screen { return diagnose(o.site, append(args, "--records")) })
	}
	if l.grade > deciding {
		l.truth, l.screen = t.String(), screens
	}
	return l, nil
}

// answerQuestions does what a screen asks for, and returns the look's final mark and all its screens.
func (o *observer) answerQuestions(l look, t truth, s screen, args []string) (m mark, screens string, err error) {
	m, screens = l.mark, s.text
	if withAlias := o.answerAlias(s, args); withAlias != nil && m.grade == wrong {
		t, s = o.run(l.view, l.moment, withAlias)
		if m = t.grade(s); m.grade == right {
			m.grade = deciding
		}
		return m, screens + "\nwith the alias:\n" + s.text, nil
	}
	var settings []string
	if mayBeOnlyQuestion := !l.isForGroup && !t.isStarting && len(t.required()) == 0 && t.faultOfOneOffs(s).grade == unscored; mayBeOnlyQuestion {
		if settings, err = o.answerOneOffs(s); err != nil {
			return m, screens, err
		}
	}
	if settings != nil {
		t, s = o.run(l.view, l.moment, slices.Concat(args, settings))
		m, screens = t.gradeAnswered(s, o.isExcused), screens+"\nwith the printed line:\n"+s.text
	}
	if m.grade == falseAlarm && !t.seesWorker && s.asksForWorker() && o.isEndedByWorker(l.view, settings) {
		m.grade = deciding
	}
	return m, screens, nil
}

// run returns a screen, and the truth while its command ran.
func (o *observer) run(v view, m moment, args []string) (truth, screen) {
	t := o.truthAt(v, m)
	s := diagnose(o.site, args)
	t.keepWhatLasted(o.truthAt(v, m))
	if v.isForGroup {
		t.leaveOut(func(group string) bool { return group != o.group })
	} else if t.seesWorker {
		t.acceptFilter()
	}
	if o.scenario.HidesRecords {
		t.hideUnseen()
	}
	return t, s
}

// isEndedByWorker reports whether the Connect URL, which a screen has asked for, gives exit code 0.
func (o *observer) isEndedByWorker(v view, settings []string) bool {
	args, err := o.site.Arguments(flows.ConnectURL)
	args = append(args, settings...)
	if v.isForGroup {
		args = append(args, "--group", o.group)
	}
	return err == nil && diagnose(o.site, args).exitCode == 0
}

func (o *observer) truthAt(v view, m moment) truth {
	t := truth{seesWorker: o.scenario.SeesWorker(v.input), hasOldBugs: o.scenario.Release == "3.6.2", hasCrashed: o.scenario.HasCrashed(),
		isAfterCure: m.isAfterCure, sinceCure: o.scenario.LookDelay(m.look()), slack: o.scenario.Slack(), stranded: o.outcome.Stranded}
	var hasAllPartitions bool
	o.site.With(func(e *flows.Estate) {
		if o.fatesAt != e.Elapsed() {
			o.fates, o.fatesAt = e.Fates(), e.Elapsed()
		}
		t.fates, t.isStarting, t.sinceStart = maps.Clone(o.fates), e.IsStarting(), e.SinceStart()
		t.hasOwnLogin = o.scenario.HidesRecords
		t.isWorkerDead = e.IsDown() && v.input == flows.ConnectURL
		hasAllPartitions = e.HasAllPartitions()
	})
	at := m.look()
	if t.unavoidable = maps.Clone(o.outcome.ByDesign[at]); m.isAfterCure {
		t.unavoidable = maps.Clone(o.outcome.AfterCure)
	}
	for i, p := range o.scenario.Plantings {
		c := presentCause{Cause: p.Cause, victims: flows.Victims{}, harmsLater: flows.Victims{}}
		if !m.isAfterCure {
			c.age, c.dueAfter = o.scenario.LookAt(at)-p.At, o.scenario.DueAfter(p.Cause, t.seesWorker)
			c.isInNoInput = !o.scenario.CanShow(p.Cause)
			maps.Copy(c.victims, o.outcome.Victims[i][at])
			for _, victims := range o.outcome.Victims[i][at:] {
				maps.Copy(c.harmsLater, victims)
			}
		}
		t.causes = append(t.causes, c)
	}
	if hasAllPartitions {
		t.retireNewPartition()
	}
	return t
}

// keepWhatLasted drops the harm that has ended while the command ran. The screen may show that or not.
func (t *truth) keepWhatLasted(later truth) {
	t.isStarting = t.isStarting || later.isStarting
	for group, fate := range t.fates {
		if changed := fate.Harm ^ later.fates[group].Harm; changed != 0 {
			t.unavoidable[group] |= changed
		}
		fate.Harm &= later.fates[group].Harm
		t.fates[group] = fate
	}
	// The victims are those at the look's exact moment. The commands of other views may have taken some time since.
	for _, c := range t.causes {
		for group, harm := range c.victims {
			if t.fates[group].Harm == 0 {
				c.victims[group] = harm &^ flows.Loses
			}
		}
		maps.DeleteFunc(c.victims, func(_ string, harm flows.Harm) bool { return harm == 0 })
	}
}

// acceptFilter takes the groups out of scope that the operator's filter has always left out, as far as the clusters show.
func (t *truth) acceptFilter() {
	t.filtered = slices.DeleteFunc(slices.Sorted(maps.Keys(t.fates)), func(group string) bool { return !t.fates[group].IsLeftOut })
	t.leaveOut(func(group string) bool { return slices.Contains(t.filtered, group) })
}

func (t *truth) leaveOut(isLeftOut func(group string) bool) {
	isOther := func(group string, _ flows.Harm) bool { return isLeftOut(group) }
	maps.DeleteFunc(t.fates, func(group string, _ flows.Fate) bool { return isLeftOut(group) })
	maps.DeleteFunc(t.unavoidable, isOther)
	for _, c := range t.causes {
		maps.DeleteFunc(c.victims, isOther)
		maps.DeleteFunc(c.harmsLater, isOther)
	}
}
