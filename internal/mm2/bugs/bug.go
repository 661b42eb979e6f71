package bugs

import (
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Component is the part of MirrorMaker 2 or Kafka that has a bug.
type Component string

const (
	ComponentTranslation     Component = "translation"
	ComponentSyncEmission    Component = "sync-emission"
	ComponentCheckpointTask  Component = "checkpoint-task"
	ComponentGroupOffsetSync Component = "group-offset-sync"
	ComponentGroupDiscovery  Component = "group-discovery"
	ComponentInternalTopics  Component = "internal-topics"
	ComponentConfiguration   Component = "configuration"
	ComponentConnectRuntime  Component = "connect-runtime"
	ComponentBroker          Component = "broker"
)

// IsOnlyForOffsets reports whether a bug in the component leaves the replication of records alone.
func (c Component) IsOnlyForOffsets() bool {
	return slices.Contains([]Component{
		ComponentTranslation, ComponentSyncEmission, ComponentCheckpointTask, ComponentGroupOffsetSync, ComponentGroupDiscovery,
	}, c)
}

type Status string

const (
	Fixed           Status = "fixed"
	Open            Status = "open"
	ByDesign        Status = "by-design"
	NotABug         Status = "not-a-bug"
	NeverReleased   Status = "never-released"   // fixed before the first release that would have had the bug
	BehaviourChange Status = "behaviour-change" // a deliberate change of behaviour
)

// AffectedProcess is the process whose version determines whether a bug applies.
type AffectedProcess string

const (
	OnMM2          AffectedProcess = "mm2"
	OnSourceBroker AffectedProcess = "source-broker"
	OnTargetBroker AffectedProcess = "target-broker"
)

// Impact is the worst realistic outcome for a consumer that fails over.
type Impact string

const (
	DataLoss      Impact = "data-loss" // records are skipped
	MissingOffset Impact = "missing"   // the group has no offset on the target
	StaleOffset   Impact = "stale"
	Cosmetic      Impact = "cosmetic" // no effect on consumers
)

// Rank ranks impacts from 0 (cosmetic) to 3 (data loss).
func (i Impact) Rank() int {
	return slices.Index([]Impact{Cosmetic, StaleOffset, MissingOffset, DataLoss}, i)
}

// Condition is something besides the version that must hold for a bug to apply. Test is nil if mm2doctor cannot observe it.
type Condition struct {
	Text string
	Test func(*FlowFacts) tristate.Value
}

// Symptom is a visible effect of a bug. Test is nil if mm2doctor cannot observe it.
type Symptom struct {
	Text       string
	Test       func(*FlowFacts) tristate.Value
	Conclusive bool // the symptom proves the bug, even if some conditions cannot be observed
}

type LogPattern struct {
	Level      string // WARN, ERROR, ..., or REST for an error message from Connect's REST API
	Match      *lazy.Regexp
	Cause      string // exception class that the stack trace must contain, if any
	Frame      string // frame that the stack trace must contain, if any
	Note       string
	Benign     bool // the message indicates fixed or normal behaviour
	Conclusive bool // the message proves the bug; otherwise it is only a hint

	literal func() string // a substring of every match, used as a fast pre-check
}

// Bug describes one known Kafka bug or behaviour change. It has Conditions and Symptoms only if the generic known-bug finding (MM2D-601)
// can report it; mm2doctor identifies other bugs by version and log messages.
type Bug struct {
	ID                 string // KAFKA-n or KIP-n; MINOR-n or PR-n for a pull request; BEHAVIOUR-name if there is no issue
	Title              string
	Component          Component
	Status             Status
	Impact             Impact
	RunsOn             []AffectedProcess
	Affects            []VersionSpan
	Since              mm2.Version // if Affects is empty: the first release with the fix or change
	TriggeredByRestart bool        // the damage occurs when a task or worker starts
	Effect             string
	Conditions         []Condition // all must hold
	Symptoms           []Symptom   // any one suffices
	Logs               []LogPattern
	Workaround         string
}

var catalogue = sync.OnceValue(buildCatalogue)

func buildCatalogue() []Bug {
	out := slices.Concat(translationBugs(), syncEmissionBugs(), checkpointTaskBugs(), groupOffsetSyncBugs(),
		groupDiscoveryBugs(), internalTopicBugs(), configurationBugs(), connectRuntimeBugs(), brokerBugs())
	for i := range out {
		b := &out[i]
		if b.RunsOn == nil {
			b.RunsOn = []AffectedProcess{OnMM2}
		}
	}
	return out
}

// All returns every catalogue entry, grouped by component. The entries share their slices and must not be modified.
func All() []Bug { return slices.Clone(catalogue()) }

func Lookup(id string) (Bug, bool) {
	return lists.Find(catalogue(), func(b Bug) bool { return strings.EqualFold(b.ID, id) })
}

// when returns a Condition that mm2doctor can test.
func when(text string, test func(*FlowFacts) tristate.Value) Condition { return Condition{text, test} }
func unobservable(text string) Condition                               { return Condition{Text: text} }
func symptom(text string, test func(*FlowFacts) tristate.Value) Symptom {
	return Symptom{Text: text, Test: test}
}
func conclusiveSymptom(text string, test func(*FlowFacts) tristate.Value) Symptom {
	return Symptom{Text: text, Test: test, Conclusive: true}
}

func logPattern(level, match, cause string) LogPattern {
	return LogPattern{Level: level, Match: lazy.MustCompile(match), Cause: cause,
		literal: sync.OnceValue(func() string { return longestLiteral(match) })}
}

// proves marks the pattern as conclusive: a matching message proves the bug.
func (p LogPattern) proves() LogPattern            { p.Conclusive = true; return p }
func (p LogPattern) benign(note string) LogPattern { p.Benign, p.Note = true, note; return p }
func (p LogPattern) note(note string) LogPattern   { p.Note = note; return p }
func (p LogPattern) frame(frame string) LogPattern { p.Frame = frame; return p }
