// Package lint implements the rules of the `check` command. It takes the contents of MirrorMaker 2 configuration files
// in any supported format, and returns findings with their locations or the effective settings. It does no I/O and does
// not read the clock.
//
// A rule is a function that returns typed problems. Each problem puts itself into words, and a report collects them.
package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type Options struct {
	// Version is the MirrorMaker 2 release. If zero, lint uses a Strimzi resource's version, or else considers all
	// releases since 2.7.0.
	Version mm2.Version
	// VersionRange, if set, lists the Kafka releases that a vendor's build may be based on. Only bugs that all of them
	// have are reported.
	VersionRange mm2.VersionRange
	Expect       Expectations
	// Moves is the history of cutover by the name of each flow, which Expect follows.
	Moves    map[string]*snapshot.RecordedMoves
	Purposes mm2.DeclaredPurposes
	// SeparateFiles names the files that are each judged as a set of their own, such as the scripts of a directory: nothing shows
	// whether they add to the other files or replace them. They never change the findings of another file.
	SeparateFiles map[string]bool
	// NestedFiles names the files that were found in subdirectories of a directory. Each subdirectory may be an environment, so
	// their addresses are compared only with those of the files beside them.
	NestedFiles map[string]bool
	// separateFile is the one of SeparateFiles that is being judged, or "".
	separateFile string
	// upgradesFrom is the release that runs now, if Version is the goal of an upgrade.
	upgradesFrom mm2.Version
}

// Run lints the files together, since the connectors of a flow may be spread over several. Findings are sorted by input
// file order and line. A syntax error is returned as a finding.
func Run(files []loader.File, o Options) (found []finding.Finding) {
	for _, set := range parseSets(files, o) {
		found = append(found, set.findingsWithSecrets()...)
	}
	order := orderOf(files)
	slices.SortStableFunc(found, func(a, b finding.Finding) int { return order[a.Subject.File] - order[b.Subject.File] })
	return found
}

func (c configuration) findings() []finding.Finding {
	r := c.runRules()
	r.reviewAdvice()
	r.keepToSeparateFile()
	return r.sortedFindings()
}

// runRules returns a report whose advice has not been tried yet.
func (c configuration) runRules() *report {
	all, r := c.load()
	for _, s := range all.setups {
		if s.Deployment == nil {
			continue
		}
		for _, f := range s.flows {
			for _, rule := range flowRules {
				r.add(rule(f)...)
			}
		}
		for _, rule := range setupRules {
			r.add(rule(s)...)
		}
	}
	for _, rule := range fileSetRules {
		r.add(rule(all)...)
	}
	r.addSummaries()
	r.assignFlows()
	return r
}

// A problem is what a rule found, as typed facts. Its describe method turns them into the text of a finding.
type problem interface {
	describe() draft
}

type problems []problem

// flowRules look at one flow. If two rules report the same slug on the same key, the first of the gravest counts.
var flowRules = []func(*flow) problems{
	findSameAlias,
	whenRunning(findSameAddress),
	whenRunning(findCopiedAddress),
	findWorkerOnSource,
	findFlowNotEnabled,
	findMissingSourceConnector,
	findSwitchedOffSource,
	whenRunning(findAllTopicsExcluded),
	whenRunning(findMissingCheckpointConnector),
	whenRunning(findDisabledCheckpoints),
	whenRunning(findDisabledGroupOffsetSync),
	findHaltedConnector,
	whenRunning(findDisabledRefresh),
	whenRunning(findUselessSyncInterval),
	whenRunning(findDisabledOffsetSyncs),
	whenRunning(findOffsetSyncsConflicts),
	whenRunning(findSparseOffsetSyncs),
	whenRunning(findBugsOfManagedWorker),
	whenRunning(findNamingMistakes),
	findDisagreeingConnectors,
	findUnsharedTopicFilters,
	whenRunning(findLostDefaultExcludes),
	whenRunning(findListedInternalTopics),
	whenRunning(findSourceAliasInTopics),
	whenRunning(findCancelledIncludes),
	whenRunning(findSuspectReplicationFactors),
	whenRunning(findWrongConverters),
	whenRunning(findHeaderConflicts),
	whenRunning(findOutrankedSettings),
	whenRunning(findSettingsMissingOnWorker),
	whenRunning(findClientConflicts),
	whenRunning(findUnsecuredRedirections),
	whenRunning(findLateHeartbeat),
	whenRunning(findUnmetExpectations),
	whenRunning(findIncompleteExactlyOnce),
	whenRunning(findUnsafeDelivery),
	whenRunning(findForbiddenOverrides),
	whenRunning(findToleratedErrors),
	whenRunning(findTransforms),
	whenRunning(findAllGroupsExcluded),
}

// setupRules look at all flows of one configuration.
var setupRules = []func(*setup) problems{
	findAllFlowsDisabled,
	findDisagreeingAliases,
	findWorkerFileCollisions,
	findMissingBootstrapServers,
	findCheckpointsOfTarget,
	findUnusableCredentials,
	findOverwrittenCredentials,
	findTranslationBugs,
	findConfigProvidersBug,
	findUnusableActiveSide,
	findPodsWithoutREST,
}

// fileSetRules compare flows with each other, which may be in different files.
var fileSetRules = []func(*fileSet) problems{
	findOppositeFlows,
	findUnprefixedConflicts,
	findGrowingRings,
	findPrefixedDetours,
	findSharedOffsetSyncs,
	findSharedDedicatedWorkers,
	findResourceWorkerCollisions,
}

// whenRunning limits a rule to the flows that are enabled, or that are disabled only by a mistake in the file.
func whenRunning(rule func(*flow) problems) func(*flow) problems {
	return func(f *flow) problems {
		if !f.runs() {
			return nil
		}
		return rule(f)
	}
}
