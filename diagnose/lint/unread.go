package lint

import (
	"fmt"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

type unread loader.Unread

func (p unread) describe() draft {
	const render = "Render the template first (helm template, ansible, envsubst), and check the result instead."
	var cause, fix string
	switch p.Reason {
	case loader.UnknownForm:
		cause = "This looks like a MirrorMaker 2 configuration, in a form that check cannot read."
		fix = "Check what is deployed from it instead: the connector's JSON, the Strimzi resource or the mm2.properties."
	case loader.UnparsableTemplate:
		cause, fix = "The template has a MirrorMaker 2 configuration, but is no valid JSON, YAML or Terraform before it is rendered.", render
	case loader.UnrenderedChart:
		cause = "This Helm chart has a MirrorMaker 2 configuration, which is complete only after it is rendered."
		fix = fmt.Sprintf("Check its rendered form, with the values that you deploy: `helm template %s | mm2doctor check -`",
			finding.ShellQuote(filepath.Dir(p.At.File)))
	case loader.TemplatedMirrors:
		cause, fix = "The mirrors of this KafkaMirrorMaker2 resource exist only after the template is rendered.", render
	case loader.VariableClass:
		cause = "This connector has the settings of MirrorMaker 2, but its class is a variable."
		fix = "Write out the class, or fill in the variable and check the result instead."
	case loader.VariableClusters:
		cause = "The aliases in clusters are filled in later, so no flow can be checked."
		fix = "Write out the aliases, or fill in the variable and check the result instead."
	case loader.InvalidScript:
		cause = "The script has a MirrorMaker 2 configuration, but cannot be parsed as bash."
		fix = "Save it as UTF-8 with LF line ends and correct what bash -n reports, or move the configuration to a file of its own."
	case loader.OtherLanguage:
		cause = "This code has a MirrorMaker 2 configuration, but check reads only shell scripts."
		fix = "Move the configuration to a file of its own."
	case loader.BuiltByCommands:
		cause = "This MirrorMaker 2 configuration cannot be read without running the script."
		fix = "Move it to a file of its own or into a here-document, or pass it directly to curl -d."
	case loader.MoreSettings:
		cause = "A part of these properties comes from a variable, a command or another file, and may set anything."
		fix = "Write out every key, with variables only in the values, or check the file that the script writes instead."
	case loader.NotVisiblySent:
		cause = "The script does not show that it sends this connector to Connect unchanged, and together with its others."
		fix = "If it does, name the script on the command line too. Otherwise keep each whole connector in a JSON file."
	case loader.Patched:
		cause = "This request changes a connector that the script has created, so its final settings are unknown."
		fix = "Create the connector with all of its settings."
	case loader.TooLarge:
		cause = fmt.Sprintf("The file looks like MirrorMaker 2's, but is larger than %s, the limit for %s.", p.Limit, p.Limit.Input)
		fix = "Move the MirrorMaker 2 configuration to smaller files."
	case loader.CannotOpen:
		cause = fmt.Sprintf("This may hold a MirrorMaker 2 configuration, but cannot be opened: %s.", p.Cause)
		fix = "Make it readable. If it is a symbolic link, correct its target."
	case loader.TooManyConnectors:
		cause = fmt.Sprintf("The script has more than %d connectors, the limit for %s.", limit.ScriptConnectors, limit.Script.Input)
		fix = "Name the script on the command line too, or split it."
	}
	return draft{
		slug:        slugs.ConfigurationUnreadable,
		severity:    finding.Error,
		at:          locationOf(p.At),
		cause:       cause,
		consequence: "It was not checked, so a mistake in it would go unnoticed.",
		fixes:       textFix(mm2.ModeConnect, fix),
	}
}
