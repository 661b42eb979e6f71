package cli

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// impliedInputs is what the settings file or the pod's service has put in place of arguments. A suggested command finds
// it there again.
type impliedInputs struct {
	isSet                    bool // all Connect URLs are then implied too
	files                    []string
	stateFileOrigin          string
	flags                    []string // names
	hasNamespace, hasContext bool
}

// HasInputsFromSettings reports whether the settings file has named the configuration.
func (cf *ConnectionFlags) HasInputsFromSettings() bool { return cf.implied.isSet }

// typed returns a copy without what the settings file implies.
func (cf *ConnectionFlags) typed() *ConnectionFlags {
	typed := *cf
	typed.Files = slices.DeleteFunc(slices.Clone(cf.Files), func(file string) bool { return slices.Contains(cf.implied.files, file) })
	if cf.implied.isSet {
		typed.ConnectURL = nil
	}
	if cf.implied.hasNamespace {
		typed.Kubernetes.Namespace = ""
	}
	if cf.implied.hasContext {
		typed.Kubernetes.Context = ""
	}
	return &typed
}

// Along returns a copy for a suggested command that selects a flow, such as "b:a". --source-config and --target-config
// refer to the selected flow, so they change places if it runs the other way.
func (cf *ConnectionFlags) Along(flow string) *ConnectionFlags {
	along := *cf
	name, _ := input.ParseFlowFlag(flow) // an invalid one has no clusters
	id := mm2.ParseFlowID(name)
	ofSource, hasSource := cf.AssignedClientFiles[id.Source]
	ofTarget, hasTarget := cf.AssignedClientFiles[id.Target]
	if hasSource && hasTarget && cf.SourceConfig+cf.TargetConfig != "" {
		along.SourceConfig, along.TargetConfig = ofSource, ofTarget
	}
	return &along
}

// argsForFixes returns the flags that the mm2doctor commands in a fix need to reach the same clusters. It omits a short
// --timeout, such as the default of watch, since those commands may read much more.
func (cf *ConnectionFlags) argsForFixes() []string {
	patient := cf.typed()
	patient.Timeout = max(cf.Timeout, DefaultTimeout)
	return patient.accessFlags().Without(cf.implied.flags...).Args()
}

// ConnectionArgs returns the arguments with which a suggested command reaches the same clusters.
func (cf *ConnectionFlags) ConnectionArgs() []string {
	typed := cf.typed()
	return slices.Concat(typed.Files, typed.accessFlags().Without(cf.implied.flags...).Args())
}

// SelectionArgs returns the arguments with which a suggested command selects the same flows, groups and topics.
func (cf *ConnectionFlags) SelectionArgs() []string {
	return cf.selectionFlags().Args()
}
