package lint

// valueFault is a reason why Kafka rejects a value, or reads it differently than intended. valueWordings explains each.
type valueFault int

const (
	// Syntax.
	secondSeparator valueFault = iota
	commentInValue
	quotedValue

	// Secrets.
	commentInSecret
	jaasWithoutSemicolon
	invalidJAAS

	// Types and limits.
	emptyValue
	emptyTypedValue
	notABoolean
	notAnInteger
	notANumber
	notAllowed
	noLongerAllowed
	allowedLater
	badReplicationFactor
	negativeOffsetLag
	noCheckpointInterval
	zeroInterval
	negativeInterval
	intervalInMillis

	// Classes.
	emptyPolicy
	emptyClass
	notAClassName
	classWithoutPackage
	unknownKafkaClass
	classOfOtherKind
	identityPolicyTooNew
	oauthHandlerTooNew
	movedOAuthClass

	// Lists.
	emptyElement
	repeatedElement
	repeatedAlias
	controllersWithServers
	noBreakSpaceInAliases
	wrongAliasSeparator
	invalidPort
	missingPort
	wordInPlaceOfAddress
	notAnAddress

	// Patterns.
	emptyInclude
	noGroups
	patternCutByComma
	invalidPattern
	commentAsPattern
	unmatchablePattern
	groupsWithSpaces
	illegalCharInPattern
	quotedPattern
	globPattern
)
