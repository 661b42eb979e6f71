package input

import (
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// RunInputs sorts the file arguments from which l was loaded by which commands can be given them again.
func (l *LoadedFiles) RunInputs(args []string) *snapshot.RunInputs {
	inputs := &snapshot.RunInputs{HasConfiguration: l.HasConfiguration(), LacksConfigurationFile: l.ConfiguredByPaste}
	for _, arg := range args {
		_, name := SplitClusterPrefix(arg)
		isConfiguration := slices.ContainsFunc(l.Configs, func(f loader.File) bool { return f.Name == name })
		switch {
		case kube.IsReference(arg):
			inputs.Files = append(inputs.Files, arg)
		case !CanBeReadAgain(arg):
			inputs.LacksConfigurationFile = inputs.LacksConfigurationFile || isConfiguration
		case isConfiguration && !l.ConfiguredByPaste, l.isLog(name):
			inputs.Files = append(inputs.Files, arg)
		default:
			inputs.PastedFiles = append(inputs.PastedFiles, arg)
		}
	}
	return inputs
}

// isLog reports whether a file held log lines and nothing else that mm2doctor reads.
func (l *LoadedFiles) isLog(name string) bool {
	return slices.ContainsFunc(l.Pasted, func(f assemble.LabeledFile) bool {
		return f.File == name && f.Log != nil && len(f.Outputs)+len(f.Documents) == 0
	})
}

// CanBeReadAgain reports whether a later command would find the same input under this argument. That is not so for
// standard input, or for a pipe such as the shell's <(kubectl logs ...).
func CanBeReadAgain(arg string) bool {
	if kube.IsReference(arg) {
		return true
	}
	_, name := SplitClusterPrefix(arg)
	if name == "-" || name == "/dev/stdin" || strings.HasPrefix(name, "/dev/fd/") {
		return false
	}
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}
