package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// LoadDeployment takes a command's file arguments, and finds all that describes the deployment: the configuration, the
// client files, the history, the state file and the declared homes. Every command calls it first. --flow, --group and
// --topic have no part in it.
func (o *CommonOptions) LoadDeployment(args []string) error {
	o.Pod = cmdline.Pod()
	var err error
	if o.Files, err = o.takeHistoryArgument(args); err != nil {
		return err
	}
	service := o.readPodService()
	if service.settings != "" {
		o.inheritFlag("settings", []string{service.settings})
	}
	if o.Pod.DataDir != "" {
		o.setDefaultHistory(filepath.Join(o.Pod.DataDir, history.DefaultDir))
	}
	hasInputArgument := o.NamesClusters()
	settings, err := ReadSettings(o.Settings)
	listsInputs := settings != nil && len(settings.Deployment.Inputs) > 0
	if !hasInputArgument && !listsInputs {
		o.Files, o.ConnectURL = slices.Concat(service.files, o.Files), service.connectURLs
	}
	if err != nil {
		err = o.tolerateInvalidSettings(err)
	} else if settings != nil {
		err = o.applySettings(settings)
	}
	if err != nil {
		return err
	}
	if o.namedInputs().isSameDeployment(service.inputs()) {
		o.joinPodService(service, !listsInputs)
	}
	o.findSecondHistory(hasInputArgument || o.Pod.Exists())
	if hasInputArgument {
		o.noteSettingsBesideInputs()
	}
	return nil
}

// tolerateInvalidSettings keeps them from standing in the way of a failover.
func (o *CommonOptions) tolerateInvalidSettings(err error) error {
	_, statErr := os.Stat(o.Settings)
	isMistyped := o.Settings != "" && statErr != nil
	if isMistyped || !o.NamesClusters() && !o.NeedsNoInput {
		return err
	}
	o.settingsErr = err
	return nil
}

func (o *CommonOptions) applySettings(settings *settingsfile.Settings) error {
	o.Homes, o.Purposes = settings.Homes, settings.Purposes
	o.configuredStateFile, o.implied.stateFileOrigin = pathInSettings(settings, settings.StateFile), settings.File
	d := settings.Deployment
	switch {
	case len(d.Inputs) == 0:
	case !o.NamesClusters():
		o.takeClientsAndWaves(settings)
		return o.takeInputsFrom(settings)
	case o.namesDeploymentOf(settings):
		o.takeClientsAndWaves(settings)
	case len(d.Clients) > 0 || d.Waves != "":
		text := "the arguments name another input, so the inputs, clients and waves of " + settings.File + " are not used"
		if d.Waves != "" {
			text += "; cutover finds those waves with --dir " + pathInSettings(settings, d.Waves)
		}
		o.note(text)
	}
	return nil
}

// NamesClusters reports whether there is a configuration, or the address of a cluster.
func (cf *ConnectionFlags) NamesClusters() bool {
	return len(cf.Source)+len(cf.Target)+len(cf.ConnectURL) > 0 || slices.ContainsFunc(cf.Files, mayNameClusters)
}

// mayNameClusters is false for a log, a state file, a plan and a journal. A pipe cannot be looked at, so it counts.
func mayNameClusters(file string) bool {
	return !operations.IsProofFile(file) && !input.IsLogFile(file)
}

func (o *CommonOptions) takeInputsFrom(settings *settingsfile.Settings) error {
	d := settings.Deployment
	if err := o.takeKubernetesScope(settings); err != nil {
		return err
	}
	o.implied.isSet, o.implied.hasNamespace, o.implied.hasContext = true, d.Namespace != "", d.Context != ""
	o.implied.files, o.ConnectURL = inputsIn(settings)
	for _, name := range o.implied.files {
		if _, err := os.Stat(name); err != nil && !kube.IsReference(name) {
			return problem.Usagef("an input of %s cannot be read: %v; correct its path, which is relative to that file", settings.File, err)
		}
	}
	o.Files = slices.Concat(o.implied.files, o.Files)
	shown := slices.Clone(o.implied.files)
	for _, worker := range o.ConnectURL {
		shown = append(shown, worker.WithoutLogin())
	}
	if !o.Quiet {
		fmt.Fprintf(term.NewEscapingWriter(o.Streams.Err), "using %s: %s\n", settings.File, strings.Join(shown, ", "))
	}
	return nil
}

func (o *CommonOptions) takeClientsAndWaves(settings *settingsfile.Settings) {
	d := settings.Deployment
	o.ClientFiles = map[string]string{}
	for alias, file := range d.Clients {
		o.ClientFiles[alias] = pathInSettings(settings, file)
	}
	waves := pathInSettings(settings, d.Waves)
	switch isMounted := o.Pod.DataDir != "" && !filepath.IsAbs(d.Waves); {
	case waves == "":
	case isMounted:
		o.Streams.Notef("%s of %s would be read-only in this pod, so it is not used", waves, settings.File)
	default:
		o.setDefaultHistory(waves)
	}
}

// takeKubernetesScope refuses flags that lead to another resource than the settings do, since the client files and the
// history would then be those of other clusters.
func (o *CommonOptions) takeKubernetesScope(settings *settingsfile.Settings) error {
	take := func(flag string, given *string, configured string) error {
		if *given != "" && configured != "" && *given != configured {
			return problem.Usagef("--%s %s: %s says %q; omit the flag, or name the resource too: kmm2/NAME",
				flag, *given, settings.File, configured)
		}
		*given = cmp.Or(*given, configured)
		return nil
	}
	d := settings.Deployment
	return cmp.Or(take("namespace", &o.Kubernetes.Namespace, d.Namespace), take("context", &o.Kubernetes.Context, d.Context))
}

// ConfiguredStateFile returns the state file that the settings file names or the pod's service keeps, or "".
func (o *CommonOptions) ConfiguredStateFile() string { return o.configuredStateFile }

// StateFileOrigin says where ConfiguredStateFile is named, for a message.
func (o *CommonOptions) StateFileOrigin() string { return o.implied.stateFileOrigin }

// SettingsError returns why the settings file is not used, for a command that cannot do without it.
func (o *CommonOptions) SettingsError() error { return o.settingsErr }

// NoteInvalidSettings is for a command that goes on without the settings file.
func (o *CommonOptions) NoteInvalidSettings() {
	if o.settingsErr != nil {
		o.Streams.Notef("nothing is taken from the settings: %s", o.settingsErr)
	}
}

func (o *CommonOptions) note(text string) { o.Streams.Notef("%s", text) }
