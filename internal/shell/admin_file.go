package shell

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	needsQuotes = lazy.MustCompile(`[^\w.-]`)
	// adminFileOption matches the end of an option such as --command-config, and the AdminFile after it.
	adminFileOption = lazy.MustCompile(`config admin-([\w.-]+)\.properties(?:$|[\s);])`)
)

// AdminFile names the client properties file with which an administrator authenticates to a cluster.
func AdminFile(alias string) string {
	return "admin-" + needsQuotes.ReplaceAllString(alias, "_") + ".properties"
}

// adminVariable names the variable from which a script takes another path than AdminFile.
func adminVariable(alias string) string {
	return "ADMIN_CONFIG_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(alias))
}

// AdministeredClusters returns the aliases of the clusters whose AdminFile a command reads.
func AdministeredClusters(command string) (aliases []string) {
	if !strings.Contains(command, "config admin-") { // most commands have none, and some are long
		return nil
	}
	for _, match := range adminFileOption.FindAllStringSubmatch(withoutQuotedText(command), -1) {
		aliases = append(aliases, match[1])
	}
	return aliases
}

func withAdminVariables(unquoted string) string {
	return adminFileOption.ReplaceAllStringFunc(unquoted, func(option string) string {
		alias := adminFileOption.FindStringSubmatch(option)[1]
		return strings.Replace(option, AdminFile(alias), `"${`+adminVariable(alias)+":-"+AdminFile(alias)+`}"`, 1)
	})
}
