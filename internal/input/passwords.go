package input

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Passwords returns the secrets in all configurations, whether or not MirrorMaker 2 uses the setting.
func (l *LoadedFiles) Passwords() *secret.Passwords {
	passwords := &secret.Passwords{}
	for _, file := range l.Configs {
		addPasswordsOfText(passwords, file.Bytes)
	}
	for _, connector := range l.Connectors { // they may come from Terraform
		passwords.AddSettings(connector.Properties)
	}
	for _, pasted := range l.Pasted {
		for _, document := range pasted.Documents {
			addPasswordsOfText(passwords, document.Bytes)
		}
	}
	return passwords
}

// addPasswordsOfText ignores syntax errors, which loading the text has reported.
func addPasswordsOfText(passwords *secret.Passwords, text []byte) {
	if format := confdoc.DetectFormat(text); format == confdoc.FormatJSON || format == confdoc.FormatYAML {
		documents, _ := confdoc.ParseJSONOrYAML("", text)
		for _, document := range documents {
			addPasswordsOfNode(passwords, document.Root)
		}
	} else if properties, _ := confdoc.ParseProperties("", text); properties != nil {
		for _, entry := range properties.Entries {
			passwords.AddSetting(entry.Key, entry.Value)
		}
	}
}

func addPasswordsOfNode(passwords *secret.Passwords, node *confdoc.Node) {
	if node == nil || node.AtPath("secretName").IsScalar() { // beside secretName, Strimzi's "password" names a key of the Secret
		return
	}
	for _, field := range node.Fields {
		passwords.AddSetting(field.Key, field.Value.ScalarText())
		addPasswordsOfNode(passwords, field.Value)
	}
	for _, item := range node.Items {
		addPasswordsOfNode(passwords, item)
	}
}
