package settingsfile

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

// Deployment stands for the arguments of a command that is given no configuration and no cluster. Paths are
// relative to the directory of the settings file.
type Deployment struct {
	Inputs             []string          // files, kmm2/NAME and Connect URLs
	Clients            map[string]string // Kafka client properties files, by cluster alias
	Waves              string            // the directory of cutover
	Namespace, Context string            // of kmm2/NAME
}

func (p parser) parseDeploymentKey(d *Deployment, f confdoc.Field) (err error) {
	switch f.Key {
	case "inputs":
		d.Inputs, err = p.parseInputs(f)
	case "clients":
		d.Clients, err = p.parseClients(f)
	case "waves":
		d.Waves, err = p.requireText(f, "use the path of the directory in which cutover keeps its waves")
	case "namespace":
		d.Namespace, err = p.requireText(f, "use the Kubernetes namespace of kmm2/NAME")
	case "context":
		d.Context, err = p.requireText(f, "use the kubectl context of kmm2/NAME")
	default:
		err = p.failAt(f.Line, f.Column, fmt.Sprintf("unknown setting %q", f.Key), "remove it")
	}
	return err
}

func (p parser) parseInputs(f confdoc.Field) ([]string, error) {
	const example = "use a list such as [mm2.properties], [kmm2/NAME] or [http://HOST:8083]"
	inputs := stringList(f.Value)
	switch {
	case len(inputs) == 0, len(inputs) < len(f.Value.ListItems()):
		return nil, p.failAt(f.Line, f.Column, "inputs is not a list of names", example)
	case slices.Contains(inputs, "-"):
		return nil, p.failAt(f.Line, f.Column, "inputs cannot name standard input", example)
	}
	return inputs, nil
}

func (p parser) parseClients(f confdoc.Field) (files map[string]string, err error) {
	const example = "use a line for each cluster alias, such as east: east.properties"
	if !f.Value.IsKind(confdoc.MapNode) {
		return nil, p.failAt(f.Line, f.Column, "clients is not a map", example)
	}
	files = map[string]string{}
	for _, client := range f.Value.EffectiveFields() {
		if files[client.Key], err = p.requireText(client, example); err != nil {
			return nil, err
		}
	}
	return files, nil
}

func (p parser) requireText(f confdoc.Field, advice string) (string, error) {
	if text := f.Value.ScalarText(); text != "" {
		return text, nil
	}
	return "", p.failAt(f.Line, f.Column, fmt.Sprintf("%q needs one value", f.Key), advice)
}

// checkDeployment refuses keys that would never apply: without inputs, the arguments must name a configuration.
func (p parser) checkDeployment(d Deployment) error {
	hasOtherKey := len(d.Clients) > 0 || d.Waves+d.Namespace+d.Context != ""
	if hasOtherKey && len(d.Inputs) == 0 {
		return p.fail(nil, "clients, waves, namespace and context apply only together with inputs",
			"add the configuration, such as inputs: [mm2.properties]")
	}
	return nil
}

// refuseRepeatedDeploymentKeys keeps a second list from silently replacing the first. seen has the keys of earlier documents.
func (p parser) refuseRepeatedDeploymentKeys(root *confdoc.Node, seen map[string]bool) error {
	for _, f := range root.Fields {
		if seen[f.Key] && slices.Contains([]string{"inputs", "clients", "waves"}, f.Key) {
			return p.failAt(f.Line, f.Column, fmt.Sprintf("%q is set twice", f.Key), "keep one, with all of its values")
		}
		seen[f.Key] = true
	}
	return nil
}
