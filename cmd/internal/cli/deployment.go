package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// LoadDeployment takes a command's file arguments, and finds all that describes the deployment: the configuration, the
// client files, the history, the state file and the declared homes. Every command calls it first. --flow, --group and
// --topic have no part in it.
func (o *CommonOptions) LoadDeployment(args []string) error {
	o.History = &history.Reader{Store: history.Store{Dir: history.DefaultDir}, Note: o.note}
	o.Files = nil
	for _, arg := range args {
		if store, isStore := history.StoreAt(arg); isStore {
			o.History.Store, o.History.IsArgument = store, true
		} else {
			o.Files = append(o.Files, arg)
		}
	}
	if o.History.IsArgument {
		if _, err := o.History.Store.Waves(); err != nil {
			return err
		}
	}
	return o.loadSettings()
}

func (o *CommonOptions) loadSettings() error {
	settings, err := ReadSettings(o.Settings)
	_, statErr := os.Stat(o.Settings)
	isMistyped := o.Settings != "" && statErr != nil
	switch {
	case err != nil && !isMistyped && (o.NamesClusters() || o.NeedsNoInput): // they must not stand in the way of a failover
		o.settingsErr = err
		return nil
	case err != nil || settings == nil:
		return err
	}
	o.Homes, o.configuredStateFile = settings.Homes, pathInSettings(settings, settings.StateFile)
	d := settings.Deployment
	switch {
	case len(d.Inputs) == 0:
	case !o.NamesClusters():
		return o.takeInputsFrom(settings)
	case len(d.Clients) > 0 || d.Waves != "":
		text := "the arguments name the input, so the inputs, clients and waves of " + settings.File + " are not used"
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
	o.implied = impliedInputs{isSet: true, hasNamespace: d.Namespace != "", hasContext: d.Context != ""}
	var shown []string
	for _, name := range d.Inputs {
		switch {
		case secret.IsHTTPURL(name):
			worker := secret.ParseURL(name)
			o.ConnectURL, shown = append(o.ConnectURL, worker), append(shown, worker.WithoutLogin())
			continue
		case !kube.IsReference(name):
			name = pathInSettings(settings, name)
			if _, err := os.Stat(name); err != nil {
				return problem.Usagef("an input of %s cannot be read: %v; correct its path, which is relative to that file", settings.File, err)
			}
		}
		o.implied.files, shown = append(o.implied.files, name), append(shown, name)
	}
	o.Files, o.ClientFiles = slices.Concat(o.implied.files, o.Files), map[string]string{}
	for alias, file := range d.Clients {
		o.ClientFiles[alias] = pathInSettings(settings, file)
	}
	if d.Waves != "" {
		o.takeWaves(pathInSettings(settings, d.Waves))
	}
	if !o.Quiet {
		fmt.Fprintf(term.NewEscapingWriter(o.Streams.Err), "using %s: %s\n", settings.File, strings.Join(shown, ", "))
	}
	return nil
}

func (o *CommonOptions) takeWaves(dir string) {
	store := &o.History.Store
	if store.ConfiguredDir = dir; o.History.IsArgument {
		return
	}
	store.Dir = dir
	usual, _ := os.Stat(history.DefaultDir)
	configured, _ := os.Stat(dir)
	if waves, _ := (history.Store{Dir: history.DefaultDir}).Waves(); len(waves) > 0 && !os.SameFile(usual, configured) {
		o.Streams.Notef("%s also has waves, which are not read. If they are of this deployment, move their files into %s",
			history.DefaultDir, dir)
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

// HistoryArgs returns the argument with which a suggested command finds the same history, if it needs one.
func (o *CommonOptions) HistoryArgs() []string {
	if o.History == nil || !o.History.IsArgument {
		return nil
	}
	return []string{o.History.Store.Dir}
}

// ConfiguredStateFile returns the state file that the settings file names, or "".
func (o *CommonOptions) ConfiguredStateFile() string { return o.configuredStateFile }

// NoteInvalidSettings is for a command that goes on without the settings file.
func (o *CommonOptions) NoteInvalidSettings() {
	if o.settingsErr != nil {
		o.Streams.Notef("nothing is taken from the settings: %s", o.settingsErr)
	}
}

func (o *CommonOptions) note(text string) { o.Streams.Notef("%s", text) }
