package loader

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

var (
	shellExtensions = []string{".sh", ".bash", ".zsh"}
	// otherScriptExtensions are those of the other languages in which deployments are scripted.
	otherScriptExtensions = []string{".ps1", ".psm1", ".bat", ".cmd", ".py"}
	programExtensions     = []string{
		".go", ".java", ".kt", ".kts", ".scala", ".groovy", ".gradle", ".rb", ".js", ".mjs", ".ts", ".tsx", ".jsx", ".rs",
		".c", ".h", ".cc", ".cpp", ".cs", ".php", ".pl", ".lua", ".sql", ".r",
	}
)

func hasExtension(name string, extensions []string) bool {
	return slices.Contains(extensions, strings.ToLower(path.Ext(name)))
}

// IsProgramName reports whether a file's extension is that of source code, other than a script's.
func IsProgramName(name string) bool { return hasExtension(name, programExtensions) }

func isInOtherLanguage(name string) bool {
	return hasExtension(name, otherScriptExtensions) || IsProgramName(name)
}

// IsScript tells commands from a manifest that only contains some. The shell's grammar cannot decide this, since it accepts most
// properties files. Code in another language counts too, because it must not be quoted either.
func IsScript(name string, text []byte) bool {
	switch {
	case hasInterpreterLine(text), isInOtherLanguage(name):
		return true
	case confdoc.StartsAsJSON(text):
		return false
	case hasExtension(name, shellExtensions):
		return true
	}
	isText := confdoc.DetectFormat(text) != confdoc.FormatBinary
	return isText && hasCommand(text) && !confdoc.StartsAsYAML(text) && !confdoc.IsTerraform(text)
}

// hasInterpreterLine needs the slash, because #! alone begins a comment in ytt's templates.
func hasInterpreterLine(text []byte) bool {
	interpreter, ok := bytes.CutPrefix(bytes.TrimSpace(text), []byte("#!"))
	return ok && bytes.HasPrefix(bytes.TrimLeft(interpreter, " "), []byte("/"))
}

func hasCommand(text []byte) bool {
	return slices.ContainsFunc(confdoc.SplitLines(text), func(line string) bool { return isCommand(line) || opensLongString(line) })
}

// opensLongString reports whether a line begins a string of several lines in Python or PowerShell. The settings in such a string
// make the whole script look like properties.
func opensLongString(line string) bool {
	line = strings.TrimSpace(line)
	if strings.HasPrefix(line, "#") {
		return false
	}
	key, value, _ := strings.Cut(line, "=")
	isSecretSetting := strings.Contains(key, ".") && secret.IsKey(key) // a password may have any quotes
	isHereString := func(s string) bool { return s == `@"` || s == `@'` }
	hasOpenTripleQuote := strings.Count(line, `"""`) == 1 || strings.Count(line, "'''") == 1
	return hasOpenTripleQuote && !isSecretSetting || isHereString(line) || isHereString(strings.TrimSpace(value))
}

// commonCommands are those with which scripts write, send or start a configuration.
var commonCommands = []string{
	"curl", "wget", "kubectl", "oc", "docker", "podman", "ssh", "sudo", "exec", "bash", "sh", "keytool",
	"echo", "printf", "tee", "sed", "envsubst", "cd", "cp", "mv", "mkdir", "chmod", "sleep",
}

func isCommand(line string) bool {
	words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), "$ "))
	if len(words) < 2 || strings.ContainsAny(words[0][:1], "#!") || strings.ContainsAny(words[1][:1], "=:") {
		return false
	}
	if slices.Contains(commonCommands, words[0]) || strings.Contains(line, "$(cat <<") || strings.Contains(line, "$(curl ") {
		return true
	}
	isSetting := strings.ContainsAny(words[0], "=:")
	return !isSetting && slices.ContainsFunc(words, func(word string) bool { return word == "curl" || opensHeredoc(word) })
}

// opensHeredoc is false for a placeholder such as <<HOST>>, and for the marker of a merge conflict.
func opensHeredoc(word string) bool {
	return strings.Contains(word, "<<") && !strings.HasPrefix(word, "<<<<") && !strings.Contains(word, ">>")
}
