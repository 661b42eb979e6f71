package shell

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	toolName         = lazy.MustCompile(`(?:^|[\s(])(curl|jq|kubectl|aws|awk|kafka-[a-z-]+\.sh) (?:-|'|kafkaconnect|[a-z]+ )`)
	kubernetesHost   = lazy.MustCompile(`--bootstrap-server ([\w.-]+\.svc(?:\.[\w.-]+)?|[\w-]+-kafka-bootstrap):`)
	requiredVariable = lazy.MustCompile(`\$\{([A-Z0-9_]+):\?([^}]*)\}`)
)

// variableAdvice is for the variables that commands use too often to explain them each time.
var variableAdvice = map[string]string{
	"CONNECT_URL":      "set it to the URL of Kafka Connect's REST API",
	"CONNECT_USER":     "set it to a user of Kafka Connect's REST API",
	"CONNECT_PASSWORD": "set it to the password of CONNECT_USER",
	"OFFSETS_TOPIC":    "set it to the workers' offset.storage.topic",
}

// prerequisites is a set of lines of a script, each of which looks for something that a command needs.
type prerequisites map[string]bool

func (p prerequisites) add(command string) {
	unquoted := withoutQuotedText(command)
	for _, match := range toolName.FindAllStringSubmatch(unquoted, -1) {
		p["need_tool "+match[1]] = true
	}
	for _, match := range requiredVariable.FindAllStringSubmatch(unquoted, -1) {
		name, advice := match[1], match[2]
		p["need_variable "+name+" "+quoteText(cmp.Or(advice, variableAdvice[name], "set it"))] = true
	}
	for _, match := range kubernetesHost.FindAllStringSubmatch(unquoted, -1) {
		p["need_host "+match[1]] = true
	}
	for _, alias := range AdministeredClusters(command) {
		p["need_admin_file "+alias+" "+AdminFile(alias)+" "+adminVariable(alias)] = true
	}
}

func (p prerequisites) lines() []string {
	if len(p) == 0 {
		return nil
	}
	return append(slices.Sorted(maps.Keys(p)), "stop_if_lacking")
}

// forScript lets a command take other paths of the administrators' files, and outlast a rebalance of Connect.
func forScript(command string) string {
	return quotedOrNot.ReplaceAllStringFunc(command, func(part string) string {
		if strings.HasPrefix(part, "'") {
			return part
		}
		return strings.ReplaceAll(withAdminVariables(part), "curl -fsS ", "retry_curl -fsS ")
	})
}

// quotedOrNot matches a text in single quotes, which is data, or all that lies between two of those.
var quotedOrNot = lazy.MustCompile(`(?s)'[^']*'|(?:\\.|[^'\\])+`)

func withoutQuotedText(command string) string {
	return quotedOrNot.ReplaceAllStringFunc(command, func(part string) string {
		if strings.HasPrefix(part, "'") {
			return "''"
		}
		return part
	})
}
