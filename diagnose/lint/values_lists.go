package lint

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// noEmptyElementKeys are the list settings that reject empty elements since 4.2.0 (KIP-1161). Verified on 4.1.1, 4.2.0
// and 4.3.1.
var noEmptyElementKeys = []string{
	"clusters", "bootstrap.servers", "source.cluster.bootstrap.servers", "target.cluster.bootstrap.servers",
	"topics", "topics.exclude", "groups", "groups.exclude", "config.properties.exclude", "config.providers",
	"metric.reporters", "interceptor.classes", "partition.assignment.strategy", "ssl.cipher.suites",
	"ssl.enabled.protocols", "sasl.oauthbearer.expected.audience",
}

func (v value) checkList() problems {
	elements := mm2.SplitList(v.text)
	if found := v.checkElements(elements); found != nil {
		return found
	}
	if slices.Contains(patternKeys, v.name) {
		return v.checkPatterns(elements)
	}
	switch v.name {
	case "metric.names.formats":
		return v.checkEachAsEnum(elements)
	case mm2.KeyTransforms, "predicates":
		if len(sorted.ByFirstOccurrence(elements)) < len(elements) {
			return v.invalid(repeatedAlias, valueFacts{})
		}
	case "bootstrap.controllers":
		if v.text != "" {
			return v.invalid(controllersWithServers, valueFacts{})
		}
	case "bootstrap.servers":
		return v.checkAddresses()
	case "clusters":
		return v.checkAliases()
	}
	return nil
}

// checkElements finds the empty and repeated elements that are rejected since 4.2.0 (KIP-1161).
func (v value) checkElements(elements []string) problems {
	// In "clusters", an empty element is an error in every release: it is read as an alias that has no bootstrap
	// servers.
	isAlwaysStrict := v.name == "clusters"
	isStrict := isAlwaysStrict || slices.Contains(noEmptyElementKeys, v.name) && v.setup.mayBeAtLeast(4, 2, 0)
	if !isStrict || len(elements) == 0 {
		return nil
	}
	facts := valueFacts{isOnlyPossible: v.setup.version.IsZero() && !isAlwaysStrict}
	isBlank := func(e string) bool { return strings.TrimSpace(e) == "" }
	if slices.ContainsFunc(strings.Split(v.text, ","), isBlank) {
		corrected := strings.Join(slices.DeleteFunc(slices.Clone(elements), isBlank), ",")
		facts.correction = &corrected
		return v.invalid(emptyElement, facts)
	}
	// Clients only warn about a repeated element, but the validation of a connector fails.
	if once := sorted.ByFirstOccurrence(elements); len(once) < len(elements) && slices.Contains(patternKeys, v.name) {
		corrected := strings.Join(once, ",")
		facts.correction = &corrected
		return v.invalid(repeatedElement, facts)
	}
	return nil
}

func (v value) checkEachAsEnum(elements []string) problems {
	if len(elements) == 0 {
		elements = []string{""}
	}
	for _, element := range elements {
		v.text = element
		if found := v.checkEnum(); found != nil {
			return found
		}
	}
	return nil
}

func (v value) checkAliases() problems {
	if v.setup.props == nil {
		return nil
	}
	corrected := correctedAliases(v.setup.props, v.text)
	switch {
	case corrected == "":
		return nil
	case strings.Contains(v.text, misreadNoBreakSpace):
		return v.correctable(noBreakSpaceInAliases, corrected)
	}
	return v.correctable(wrongAliasSeparator, corrected)
}

var (
	// hostPort is the host:port pattern from Kafka's ClientUtils.
	hostPort = lazy.MustCompile(`^.*?\[?([0-9a-zA-Z\-%._:]*)\]?:([0-9]+)$`)
	// upperCasePlaceholder matches a placeholder such as SOURCE_BROKERS; real host names have no underscores.
	upperCasePlaceholder = lazy.MustCompile(`^[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+$`)
	anglePlaceholder     = lazy.MustCompile(`<[A-Za-z][\w .-]*>`)
)

func (v value) checkAddresses() (found problems) {
	for _, address := range mm2.SplitList(v.text) {
		m := hostPort.FindStringSubmatch(address)
		isHostPort := m != nil && m[1] != "" && !strings.ContainsAny(address, " \t;")
		facts := valueFacts{element: address}
		switch {
		case anglePlaceholder.MatchString(address):
			found = append(found, placeholder{at: v.at})
		case address == "", isHostPort && isValidPort(m[2]):
		case isHostPort:
			return append(found, v.invalid(invalidPort, facts)...)
		case upperCasePlaceholder.MatchString(address):
			return append(found, placeholder{at: v.at})
		case upperCasePlaceholder.MatchString(strings.Trim(address, "[]")):
			return append(found, v.invalid(wordInPlaceOfAddress, facts)...)
		case !strings.ContainsAny(address, ": \t;/"):
			return append(found, v.invalid(missingPort, facts)...)
		default:
			return append(found, v.invalid(notAnAddress, facts)...)
		}
	}
	return found
}

func isValidPort(digits string) bool {
	port, err := strconv.ParseUint(digits, 10, 16)
	return err == nil && port > 0
}
