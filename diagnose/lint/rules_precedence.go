package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findOutrankedSettings reports lines of mm2.properties that a less specific line overrides.
func findOutrankedSettings(f *flow) problems {
	if f.setup.mode != mm2.ModeDedicated {
		return nil
	}
	return slices.Concat(findOutrankedClientSettings(f), findOutrankedStorageSettings(f))
}

// findOutrankedClientSettings reports client settings with a flow prefix that a cluster's setting overrides. Since
// 2.8.0, connect-mirror-maker copies a.sasl.mechanism to source.consumer.sasl.mechanism, which takes precedence over
// a->b.consumer.sasl.mechanism.
func findOutrankedClientSettings(f *flow) (found problems) {
	s, prefix := f.setup, f.Name()+"."
	if !s.mayBeAtLeast(2, 8, 0) {
		return nil
	}
	for _, e := range s.props.EntriesWithPrefix(prefix) {
		key := strings.TrimPrefix(e.Key, prefix)
		if _, name, isOfClient := cutClient(key); !isOfClient || !conf.IsClusterConnectionKey(name, s.version) {
			continue
		}
		winner, _ := f.SettingOrDefault(conf.SourceConnector, "source."+key)
		if !winner.IsDefault() && winner.OriginalKey != e.Key && winner.Value != e.Value {
			found = append(found, outrankedByCopy{outrankedLine{f, e, key, winner}})
		}
	}
	return found
}

// findOutrankedStorageSettings reports worker storage settings with a cluster prefix that the same key without a prefix
// overrides. connect-mirror-maker applies offset.storage.topic after b.offset.storage.topic, so the former wins.
func findOutrankedStorageSettings(f *flow) (found problems) {
	prefix := f.Target + "."
	for _, e := range f.setup.props.EntriesWithPrefix(prefix) {
		key := strings.TrimPrefix(e.Key, prefix)
		if !hasAnyPrefix(key, storagePrefixes...) {
			continue
		}
		winner, _ := f.SettingOrDefault(conf.Worker, key)
		isUnprefixed := !winner.IsDefault() && winner.OriginalKey == key
		if isUnprefixed && strings.TrimSpace(winner.Value) != strings.TrimSpace(e.Value) {
			found = append(found, outrankedByUnprefixed{outrankedLine{f, e, key, winner}})
		}
	}
	return found
}

// findSettingsMissingOnWorker reports connection settings such as a->b.target.cluster.security.protocol, which reach the
// connectors but not the worker that writes records and checkpoints. The form b.security.protocol reaches both, and takes
// precedence.
func findSettingsMissingOnWorker(f *flow) (found problems) {
	s, prefix := f.setup, f.Name()+"."+targetSide
	if s.mode != mm2.ModeDedicated || isUnresolved(f.Target) {
		return nil
	}
	for _, e := range s.props.EntriesWithPrefix(prefix) {
		key := strings.TrimPrefix(e.Key, prefix)
		ofWorker, _ := f.SettingOrDefault(conf.Worker, key)
		switch {
		case !conf.IsClusterConnectionKey(key, s.version), strings.TrimSpace(ofWorker.Value) == strings.TrimSpace(e.Value):
		case ofWorker.IsDefault():
			found = append(found, missingOnWorker{f, e, key})
		default:
			found = append(found, outrankedByCluster{outrankedLine{f, e, key, ofWorker}})
		}
	}
	return found
}

// outrankedLine is a line of mm2.properties that has no effect, because the setting in winner takes precedence.
type outrankedLine struct {
	flow   *flow
	entry  confdoc.PropertyEntry
	key    string // without the flow or cluster prefix
	winner conf.EffectiveSetting
}

func (p outrankedLine) location() location { return p.flow.setup.entryLocation(p.entry) }

func (p outrankedLine) draft(cause string, c change, advice string) draft {
	return draft{
		slug:        slugs.SettingOutranked,
		severity:    finding.Warning,
		at:          p.location(),
		flow:        p.flow.Name(),
		cause:       cause,
		consequence: "The setting has no effect.",
		fixes:       p.flow.setup.fixBy(c, "%s", advice),
	}
}

// outrankedByCopy is a client setting with a flow prefix that has no effect, because connect-mirror-maker copies the
// source cluster's setting to a key that takes precedence.
type outrankedByCopy struct{ outrankedLine }

func (p outrankedByCopy) describe() draft {
	cause := fmt.Sprintf("%s (%s) is copied to source.%s, which overrides %[3]s.", p.winner.OriginalKey, p.winner.Origin(), p.key)
	meant := p.flow.Name() + ".source." + p.key
	return p.draft(cause, newName(p.location(), meant), "Use "+meant+" instead.")
}

type outrankedByUnprefixed struct{ outrankedLine }

func (p outrankedByUnprefixed) describe() draft {
	cause := fmt.Sprintf(" without a prefix (%s) overrides %s, so the worker gets %s.", p.winner.Origin(), p.entry.Key, p.winner.Value)
	advice := "Remove " + p.winner.OriginalKey + " for this line to take effect, or else remove this line."
	d := p.draft(cause, removal(settingLocation(p.winner)), advice)
	d.about = p.key
	return d
}

type outrankedByCluster struct{ outrankedLine }

func (p outrankedByCluster) describe() draft {
	cause := fmt.Sprintf("%s (%s) applies to the worker and every client of %s, and overrides this line.",
		p.winner.OriginalKey, p.winner.Origin(), p.flow.Target)
	return p.draft(cause, removal(p.location()), "Remove the line, or change "+p.winner.OriginalKey+".")
}

type missingOnWorker struct {
	flow  *flow
	entry confdoc.PropertyEntry
	key   string
}

func (p missingOnWorker) describe() draft {
	f, meant := p.flow, p.flow.Target+"."+p.key
	return draft{
		slug:     slugs.WrongPrefix,
		severity: warningIf(p.key != "security.protocol"),
		at:       f.setup.entryLocation(p.entry),
		flow:     f.Name(),
		observed: property("meant", meant),
		cause: fmt.Sprintf("The worker that writes records and checkpoints to %s ignores this line. The "+
			"worker reads only %s.", f.Target, meant),
		consequence: "Nothing is written to " + f.Target + ".",
		fixes:       f.setup.renameFix(f.setup.entryLocation(p.entry), meant),
	}
}
