package lint

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// commentAfterSecret matches a # comment of three or more words. Anything shorter could be part of the secret.
var commentAfterSecret = lazy.MustCompile(`\s#+\s*[A-Za-z]\S*(?:\s+\S+){2,}\s*$`)

func isJAASKey(name string) bool { return strings.HasSuffix(name, "sasl.jaas.config") }

// checkSecret checks a secret value. The wording of its faults must not include the value.
func (v value) checkSecret() problems {
	if found := v.checkCommentInSecret(); found != nil {
		return found
	}
	if isPlaintextSecret(v.name, v.raw) {
		return problems{inlineSecret{at: v.at}}
	}
	return nil
}

func (v value) checkCommentInSecret() problems {
	if v.setup.isProperties() && !isJAASKey(v.name) && commentAfterSecret.MatchString(v.raw) {
		return v.invalid(commentInSecret, valueFacts{})
	}
	return nil
}

// checkJAAS checks the syntax of sasl.jaas.config. Some mistakes can be found even if the value contains placeholders.
func (v value) checkJAAS() problems {
	if !isJAASKey(v.name) {
		return nil
	}
	if lacksSemicolon(v.raw) {
		return v.invalid(jaasWithoutSemicolon, valueFacts{})
	}
	modules, err := jaas.Parse(v.raw)
	hasPlaceholder := isUnresolved(v.raw) || anglePlaceholder.MatchString(v.raw)
	switch {
	case len(modules) > 1:
		return v.invalid(invalidJAAS, valueFacts{reason: "it has two login modules, and only one is allowed"})
	case err == nil, hasPlaceholder, !strings.Contains(v.raw, "LoginModule"):
		return nil
	case hasAnyPrefix(v.raw, `"`, "'"):
		return v.invalid(invalidJAAS, valueFacts{reason: "the surrounding quotes are part of the value"})
	}
	return v.invalid(invalidJAAS, valueFacts{reason: err.Error()})
}

// lacksSemicolon reports whether a JAAS entry lacks its final semicolon, unless a trailing placeholder may supply it.
func lacksSemicolon(entry string) bool {
	entry = strings.TrimSpace(entry)
	if entry == "" || strings.HasSuffix(entry, ";") || strings.HasSuffix(entry, "}") {
		return false
	}
	words := strings.Fields(entry)
	return loginModule.MatchString(entry+" ") && loader.FindPlaceholder(words[len(words)-1]) == ""
}
