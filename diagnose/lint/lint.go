// Package lint implements the rules of the `check` command. It takes the contents of MirrorMaker 2 configuration files in any supported
// format, and returns findings with their locations or the effective settings. It does no I/O and does not read the clock.
package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

type Options struct {
	// Version is the MirrorMaker 2 release. If zero, lint uses a Strimzi resource's version, or else considers all releases since 2.7.0.
	Version mm2.Version
	// VersionRange, if set, lists the Kafka releases that a vendor's build may be based on. Only bugs that all of them have are reported.
	VersionRange mm2.VersionRange
	Expect       Expectations
}

// Run lints all files together, since the connectors of a flow may be spread over several. Findings are sorted by input file order and
// line. A syntax error is returned as a finding.
func Run(files []loader.File, o Options) []finding.Finding {
	l := loadFiles(files, o)
	l.runRules()
	l.assignFlows()
	l.mergeMisspeltSwitches()
	return l.sortedFindings()
}

type linter struct {
	opts         Options
	fileOrder    map[string]int // position of each file among the inputs, by name
	setups       []*setup
	findings     []finding.Finding
	seen         map[string]bool
	placeholders map[string][]location       // locations of template placeholders, by file
	templates    map[string]*loader.Template // by file
	secrets      map[string][]location       // plaintext secrets, by file
	// invalid marks settings with an invalid value, which other rules then ignore.
	invalid          map[location]bool
	flowsByName      map[string][]*flow
	filters          map[filterKey]compiledFilter
	fixDepth         int // recursion depth of refineFix, which checks the value that a fix suggests
	misspeltSwitches []misspeltSwitch
	workerFiles      []workerFile
}

func newLinter(o Options) *linter {
	return &linter{opts: o, fileOrder: map[string]int{}, seen: map[string]bool{}, placeholders: map[string][]location{},
		templates: map[string]*loader.Template{},
		secrets:   map[string][]location{}, invalid: map[location]bool{}, filters: map[filterKey]compiledFilter{}}
}

// runRules runs the rules that involve more than one key.
func (l *linter) runRules() {
	for _, s := range l.setups {
		if s.Deployment == nil {
			continue
		}
		for _, f := range s.flows {
			for _, rule := range flowRules {
				rule(l, f)
			}
		}
		for _, rule := range setupRules {
			rule(l, s)
		}
	}
	l.runCrossFlowRules()
	l.reportTemplates()
	l.reportInlineSecrets()
}

// flowRules check one flow at a time; setupRules check all flows of one configuration.
var (
	flowRules = []func(*linter, *flow){(*linter).checkSameAlias, (*linter).checkSameAddress, (*linter).checkFlowEnabled,
		(*linter).checkHasCheckpointConnector, (*linter).checkGroupOffsetSync, (*linter).checkConnectorStates, (*linter).checkRefreshEnabled,
		(*linter).checkIntervals, (*linter).checkOffsetSyncsEnabled, (*linter).checkOffsetSyncsConflict,
		(*linter).checkTopicNaming, (*linter).checkConnectorsAgree, (*linter).checkTopicFiltersAgree, (*linter).checkLostDefaultExcludes,
		(*linter).checkListedInternalTopics, (*linter).checkIncludesNotExcluded,
		(*linter).checkReplicationFactors, (*linter).checkConverters, (*linter).checkOverriddenSettings,
		(*linter).checkWorkerConnection, (*linter).checkClientConflicts, (*linter).checkExpectations, (*linter).checkExactlyOnce,
		(*linter).checkErrorTolerance, (*linter).checkTransforms, (*linter).checkAllGroupsExcluded}
	setupRules = []func(*linter, *setup){(*linter).checkBootstrapServers, (*linter).checkCredentials, (*linter).checkSecurityOverwritten,
		(*linter).checkKnownBugs, (*linter).checkConfigProvidersBug, (*linter).checkActiveSide, (*linter).checkWorkerCollisions}
)

// location is a position in a configuration file, with the key that a finding there is about.
type location struct {
	file      string
	line, col int
	key       string
}

func (l *linter) sortedFindings() []finding.Finding {
	l.restoreAliasPlaceholders()
	slices.SortStableFunc(l.findings, func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(l.fileOrder[a.Subject.File], l.fileOrder[b.Subject.File]),
			cmp.Compare(a.Subject.Line, b.Subject.Line),
			cmp.Compare(b.Severity, a.Severity), cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Subject.Column, b.Subject.Column), cmp.Compare(a.Slug, b.Slug),
			cmp.Compare(a.Subject.Key, b.Subject.Key))
	})
	return l.findings
}

func settingLocation(e conf.EffectiveSetting) location {
	return location{e.File, e.Line, e.Column, e.OriginalKey}
}
