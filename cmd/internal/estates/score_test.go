package estates

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// result is that of one estate.
type result struct {
	scenario *flows.Scenario
	looks    []look
	healing  *healing // nil if no cause needs a fix, or only an unseen harm is left
}

// tally counts estates, each once for each of its views. So ten looks at one miss count as one.
type tally struct {
	// scored counts those with a scored look after the planting. One is right or deciding if all these looks are at least that.
	scored, right, deciding int
	// falseExit0 and falseAlarm count those with such a look, also after the cure.
	falseExit0, falseAlarm int
	followed, healed       int
}

func (t *tally) add(looks []look, h *healing) {
	worst := unscored
	for _, l := range looks {
		if !l.isAfterCure {
			worst = max(worst, l.grade)
		}
	}
	has := func(g grade) bool { return slices.ContainsFunc(looks, func(l look) bool { return l.grade == g }) }
	count(&t.scored, worst != unscored)
	count(&t.right, worst == right)
	count(&t.deciding, worst == deciding)
	count(&t.falseExit0, has(falseExit0))
	count(&t.falseAlarm, has(falseAlarm))
	count(&t.followed, h != nil)
	count(&t.healed, h != nil && h.failure == "")
}

func count(counter *int, isSo bool) {
	if isSo {
		*counter++
	}
}

// lookTally counts screens.
type lookTally struct {
	byGrade [falseExit0 + 1]int
	healthy int
}

// score is that of many estates.
type score struct {
	estates  int
	all      tally
	byView   map[view]*tally
	byCount  map[countAndInput]*tally
	byCause  map[causeAndInput]*tally
	byAccess map[accessAndInput]*tally
	byMoment map[moment]*lookTally
	looks    lookTally
	// rounds, proseFixes, takenBack, newSkips and notModelled are the sums of all healings.
	rounds, proseFixes, takenBack, newSkips, notModelled int
	// withUnseenHarm counts the estates with a harm that only unreadable records show, and passedUnseen has those with exit code 0 beside it.
	withUnseenHarm int
	passedUnseen   []uint64
	hasDrawnLooks  bool
}

// inputKind puts the file and the Connect URL together, since an estate has only one of them.
type inputKind string

const (
	ownInput  inputKind = "file or URL"
	addresses inputKind = "addresses"
)

var inputKinds = []inputKind{ownInput, addresses}

type countAndInput struct {
	causes int
	input  inputKind
}

type causeAndInput struct {
	cause string
	input inputKind
}

func entry[K comparable, V any](m map[K]*V, key K) *V {
	if m[key] == nil {
		m[key] = new(V)
	}
	return m[key]
}

func scoreOf(results []result) *score {
	s := &score{estates: len(results), byView: map[view]*tally{}, byCount: map[countAndInput]*tally{}, byCause: map[causeAndInput]*tally{},
		byAccess: map[accessAndInput]*tally{}, byMoment: map[moment]*lookTally{}}
	for _, r := range results {
		byView := map[view][]look{}
		for _, l := range r.looks {
			byView[l.view] = append(byView[l.view], l)
			for _, t := range []*lookTally{&s.looks, entry(s.byMoment, l.moment)} {
				t.byGrade[l.grade]++
				count(&t.healthy, l.isHealthyLook)
			}
		}
		for v, looks := range byView {
			s.addView(r, v, looks)
		}
		s.hasDrawnLooks = r.scenario.LookDelays != nil
		count(&s.withUnseenHarm, slices.ContainsFunc(r.looks, func(l look) bool { return l.hasUnseenHarm }))
		if slices.ContainsFunc(r.looks, func(l look) bool { return l.passesUnseen }) {
			s.passedUnseen = append(s.passedUnseen, r.scenario.Seed)
		}
		if h := r.healing; h != nil {
			s.rounds, s.proseFixes = s.rounds+h.rounds, s.proseFixes+h.proseFixes
			s.takenBack, s.newSkips = s.takenBack+h.takenBack, s.newSkips+h.newSkips
			count(&s.notModelled, h.isNotModelled)
		}
	}
	return s
}

func (s *score) addView(r result, v view, looks []look) {
	kind, h := addresses, (*healing)(nil)
	if v == (view{input: r.scenario.OwnInput()}) {
		kind, h = ownInput, r.healing
	}
	s.all.add(looks, h)
	entry(s.byView, v).add(looks, h)
	if v.isForGroup {
		return
	}
	entry(s.byCount, countAndInput{len(r.scenario.Plantings), kind}).add(looks, h)
	entry(s.byAccess, accessAndInput{accessTo(r.scenario), kind}).add(looks, h)
	for _, p := range r.scenario.Plantings {
		entry(s.byCause, causeAndInput{p.Name, kind}).add(looks, h)
	}
}

func share(part, whole int) string {
	if whole == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f%%", 100*float64(part)/float64(whole))
}

func (t *tally) String() string {
	healed := "-"
	if t.followed > 0 {
		healed = fmt.Sprintf("%s of %d", share(t.healed, t.followed), t.followed)
	}
	return fmt.Sprintf("%d\t%s\t%s\t%d\t%d\t%s", t.scored, share(t.right, t.scored), share(t.deciding, t.scored), t.falseExit0, t.falseAlarm, healed)
}

const columns = "\testates\tright\tdeciding\tfalse exit 0\tfalse alarm\thealed\n"

func (s *score) String() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "%d estates\n\nview\t"+columns[1:], s.estates)
	for _, v := range slices.SortedFunc(maps.Keys(s.byView), func(a, b view) int { return cmp.Compare(a.String(), b.String()) }) {
		fmt.Fprintf(w, "%s\t%s\n", v, s.byView[v])
	}
	fmt.Fprint(w, "\ncauses\tinput"+columns)
	for causes := range 4 {
		for _, kind := range inputKinds {
			fmt.Fprintf(w, "%d\t%s\t%s\n", causes, kind, entry(s.byCount, countAndInput{causes, kind}))
		}
	}
	s.writeByAccess(w)
	fmt.Fprint(w, "\ncause, alone or with others\tinput"+columns)
	for _, c := range slices.Concat(flows.Causes, flows.SecondMixCauses) {
		if s.byCause[causeAndInput{c.Name, ownInput}] == nil { // no estate has drawn it
			continue
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", c.Name, ownInput, entry(s.byCause, causeAndInput{c.Name, ownInput}))
		fmt.Fprintf(w, "\t%s\t%s\n", addresses, entry(s.byCause, causeAndInput{c.Name, addresses}))
	}
	fmt.Fprint(w, "\nscreens, by look\tunscored\tright\tdeciding\twrong\tfalse exit 0\tfalse alarm\n")
	for _, m := range allMoments {
		fmt.Fprintf(w, "%s\t%s\n", s.label(m), entry(s.byMoment, m))
	}
	fmt.Fprintf(w, "all\t%s\n\n", &s.looks)
	fmt.Fprintf(w, "Following the fixes in %d estates: %d rounds, %d new skips, %d steps taken back, %d fixes that are only prose, "+
		"%d estates with a step that the simulation cannot follow.\n", s.all.followed, s.rounds, s.newSkips, s.takenBack, s.proseFixes, s.notModelled)
	w.Flush()
	return text.String()
}

func (s *score) label(m moment) string {
	if !s.hasDrawnLooks {
		return m.String()
	}
	bounds := flows.LookRanges[m.look()]
	return fmt.Sprint(bounds[0], " to ", moment{m.isAfterCure, bounds[1]})
}

func (t *lookTally) String() string {
	g := t.byGrade
	return fmt.Sprintf("%d\t%d\t%d\t%d\t%d\t%d of %d healthy", g[unscored], g[right], g[deciding], g[wrong], g[falseExit0], g[falseAlarm], t.healthy)
}

// namesOfGroups matches what differs between failures of one kind.
var namesOfGroups = regexp.MustCompile(`: harms .*| would harm .*| \([a-z-]+\)$`)

// kind is the same for the looks that fail in the same way.
func (m mark) kind() string {
	return m.grade.String() + ": " + namesOfGroups.ReplaceAllString(m.why, "")
}
