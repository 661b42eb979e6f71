package anonymous

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// readableFields are the maps, whose keys are not hashed, and the fields that count as keywords because of their name.
// Each holds no name of the user's, or Anonymize replaces it as a whole.
var readableFields = strings.Fields(`
	Acl.Operation Acl.Pattern Acl.Permission Acl.Resource Cluster.GroupPartitions Cluster.Version
	ConnectionFailure.Protocol DoubtReading.Stop Flow.ConnectorARNs Flow.Mode Flow.WorkerVersion GapRead.Stop Group.ProtocolType Group.State Group.Type
	LeftBehind.Replay LintFinding.Bugs LintFinding.Setting LintFinding.Severity LintFinding.Slug LintFix.Mode LogError.Bugs LogError.Cause LogError.Client
	LogError.Exception LogError.Kind LogError.Level LogError.Stops LogMessage.Cause LogMessage.Exception LogMessage.Kind
	LogSummary.Version OddClient.DiffersIn OddClient.Type OffsetSyncSummary.History Permission.Allowed Permission.Denied
	Permission.Resource Policy.InternalSeparator Policy.Separator RecordComparison.Assumptions
	RecordComparison.AssumptionsText RecordComparison.EvidenceLevel SavedOffset.Assumptions SavedOffset.EvidenceLevel
	Snapshot.CollectedSettings Snapshot.Tool StrimziResource.APIVersion StrimziResource.Owner StrimziResource.Sections
	StrimziResource.WorkerPath TaskStatus.State TaskStatus.Version TopicProbe.Code UnknownReason.Code UnresolvedFlow.Mode
	UnresolvedFlow.Slug`)

func TestNoNewFieldStaysReadableUnnoticed(t *testing.T) {
	found := map[string]bool{}
	findReadableFields(reflect.TypeFor[snapshot.Snapshot](), found)
	for name, isReadable := range found {
		if isReadable && !slices.Contains(readableFields, name) {
			t.Errorf("%s is not hashed: if it can hold a name, use a list or another JSON key; otherwise add it to readableFields", name)
		}
	}
	for _, name := range readableFields {
		if !found[name] {
			t.Errorf("%s is gone or hashed: remove it from readableFields", name)
		}
	}
}

func findReadableFields(owner reflect.Type, found map[string]bool) {
	for field := range owner.Fields() {
		name, content := owner.Name()+"."+field.Name, contentOf(field.Type)
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if _, isSeen := found[name]; isSeen || key == "-" || !field.IsExported() {
			continue
		}
		found[name] = content.Kind() == reflect.Map || content.Kind() == reflect.String && kindOfField[key] == kindKeyword
		if content.Kind() == reflect.Struct {
			findReadableFields(content, found)
		}
	}
}

// contentOf looks through pointers, lists and facts.
func contentOf(t reflect.Type) reflect.Type {
	switch {
	case t.Kind() == reflect.Pointer, t.Kind() == reflect.Slice:
		return contentOf(t.Elem())
	case strings.HasPrefix(t.Name(), "Fact["):
		return contentOf(t.Field(0).Type)
	}
	return t
}
