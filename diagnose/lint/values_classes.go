package lint

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var className = lazy.MustCompile(`^[A-Za-z_$][\w$]*(?:\.[A-Za-z_$][\w$]*)*$`)

// oldOAuthPackage is the old package of Kafka's OAuth login handlers, which existed up to 3.9.
const oldOAuthPackage = "org.apache.kafka.common.security.oauthbearer.secured."

func (v value) checkClass() problems {
	isPolicy, isKafkas := v.name == mm2.KeyPolicyClass, strings.HasPrefix(v.text, "org.apache.kafka.")
	isOAuthHandler := isKafkas && strings.HasSuffix(v.text, ".OAuthBearerLoginCallbackHandler")
	switch {
	case v.text == "" && isPolicy:
		return v.invalid(emptyPolicy, valueFacts{})
	case v.text == "":
		return v.invalid(emptyClass, valueFacts{})
	case !className.MatchString(v.text):
		return v.invalid(notAClassName, valueFacts{})
	case isPolicy:
		return v.checkPolicyClass(isKafkas)
	case v.isBuiltInClassOfOtherKind():
		return v.invalid(classOfOtherKind, valueFacts{expected: interfaceOfSetting[v.name]})
	case isOAuthHandler && !v.setup.mayBeAtLeast(3, 1, 0):
		return v.invalid(oauthHandlerTooNew, valueFacts{})
	case strings.HasPrefix(v.text, oldOAuthPackage) && v.setup.mayBeAtLeast(4, 0, 0):
		current := strings.Replace(v.text, ".secured.", ".", 1)
		return v.invalid(movedOAuthClass, valueFacts{correction: &current, isOnlyPossible: v.setup.version.IsZero()})
	}
	return nil
}

// interfaceOfSetting names the interface that a setting's class must implement. The names of Kafka's own implementations
// all end with it.
var interfaceOfSetting = map[string]string{
	"topic.filter.class":           "TopicFilter",
	"group.filter.class":           "GroupFilter",
	"config.property.filter.class": "ConfigPropertyFilter",
	"forwarding.admin.class":       "ForwardingAdmin",
	"partitioner.class":            "Partitioner",
	mm2.KeyKeyConverter:            "Converter",
	mm2.KeyValueConverter:          "Converter",
	mm2.KeyHeaderConverter:         "Converter",
}

func (v value) isBuiltInClassOfOtherKind() bool {
	return hasAnyPrefix(v.text, "org.apache.kafka.", "java.") && !strings.HasSuffix(v.text, interfaceOfSetting[v.name])
}

func (v value) checkPolicyClass(isKafkas bool) problems {
	switch {
	case !strings.Contains(v.text, "."):
		return v.correctable(classWithoutPackage, mirrorPackage+v.text)
	case v.text == mm2.IdentityPolicyClass && v.setup.version.Lacks(mm2.IdentityPolicy):
		return v.invalid(identityPolicyTooNew, valueFacts{})
	case v.text == mm2.IdentityPolicyClass, v.text == mm2.DefaultPolicyClass, !isKafkas:
		return nil
	case strings.Contains(strings.ToLower(v.text), "identity"):
		return v.correctable(unknownKafkaClass, mm2.IdentityPolicyClass)
	}
	return v.correctable(unknownKafkaClass, mm2.DefaultPolicyClass)
}
