package finding

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// lintRules has a row for each slug that diagnose/lint reports, in alphabetical order. LintRule explains the columns.
// The rows have no field names, so that one with a missing column does not compile.
var lintRules = map[Slug]LintRule{
	// slug: {--fix in a properties file, --fix in JSON or YAML, traits, what it may cause on the clusters}
	slugs.AliasLoop:                  {NoEdit, NoEdit, noTraits, nil},
	slugs.AliasMismatch:              {NoEdit, NoEdit, noTraits, nil},
	slugs.AliasOverride:              {NoEdit, NoEdit, noTraits, codesOfAlias},
	slugs.BackslashLost:              {NoEdit, NoEdit, AboutValue | NarrowsFilter, nil},
	slugs.BlankAlias:                 {NoEdit, NoEdit, noTraits, []Code{codes.OffsetSyncsTwice, codes.OffsetSyncsMissing}},
	slugs.BlankSeparator:             {NoEdit, NoEdit, noTraits, nil},
	slugs.BootstrapPortMissing:       {NoEdit, NoEdit, AboutValue | MayPreventStart, nil},
	slugs.BootstrapServersMissing:    {NoEdit, NoEdit, MayPreventStart, nil},
	slugs.CheckpointConnectorMissing: {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.CheckpointsDisabled:        {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.ClustersMissing:            {NoEdit, NoEdit, noTraits, []Code{codes.FlowNotFound}},
	slugs.CommentAfterValue:          {MoveComment, NoEdit, AboutValue | MayPreventStart | FixedFirst, nil},
	slugs.ConfigurationUnreadable:    {NoEdit, NoEdit, noTraits, nil},
	slugs.ConnectClusterNotTarget:    {NoEdit, NoEdit, noTraits, nil},
	slugs.ConverterMissing:           {NoEdit, NoEdit, noTraits, nil},
	slugs.CredentialsMissing:         {NoEdit, NoEdit, MayPreventStart, nil},
	slugs.CredentialsOverwritten:     {NoEdit, NoEdit, noTraits, nil},
	slugs.CustomPolicy:               {NoEdit, NoEdit, noTraits, nil},
	slugs.DefaultExcludeLost:         {NoEdit, NoEdit, noTraits, nil},
	slugs.DuplicateKey:               {RemoveDuplicate, NoEdit, noTraits, nil},
	slugs.ErrorsTolerated:            {NoEdit, NoEdit, HarmsLater, nil},
	slugs.ExactlyOnceIncomplete:      {NoEdit, NoEdit, MayPreventStart, nil},
	slugs.FilterNotShared:            {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.FilterTooNarrow:            {NoEdit, NoEdit, AboutValue | NarrowsFilter, nil},
	slugs.FlowNotEnabled:             {NoEdit, NoEdit, noTraits, nil},
	slugs.GroupFilteredOut:           {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.GroupOffsetSyncDisabled:    {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.GroupOffsetSyncUnsupported: {NoEdit, NoEdit, OnlyOffsets, []Code{codes.GroupOffsetSyncDisabled}},
	slugs.GroupTopicFilteredOut:      {NoEdit, NoEdit, noTraits, nil},
	slugs.IdentityFanIn:              {NoEdit, NoEdit, HarmsLater, []Code{codes.GroupWrittenByTwoFlows}},
	slugs.IdentityLoop:               {NoEdit, NoEdit, HarmsLater, []Code{codes.FailbackReinjects}},
	slugs.InsertedHeaderRejected:     {NoEdit, NoEdit, HarmsLater, []Code{codes.SourceConnectorNotWorking, codes.RecordsDropped}},
	slugs.IntervalUnitSuspect:        {NoEdit, NoEdit, AboutValue, nil},
	slugs.IntervalsDisagree:          {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.KeyOnWrongConnector:        {NoEdit, NoEdit, noTraits, nil},
	slugs.LegacyPolicyClass:          {NoEdit, NoEdit, AboutValue, []Code{codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice}},
	slugs.LocationMismatch:           {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.MalformedFlowKey:           {NoEdit, NoEdit, noTraits, []Code{codes.FlowNotFound}},
	slugs.MalformedLine:              {NoEdit, NoEdit, noTraits, nil},
	slugs.MalformedValue:             {CorrectCase, CorrectCase, AboutValue | MayPreventStart | FixedFirst | SuspectAsWarning, nil},
	slugs.MisspeltKey:                {RenameKey, RenameKey, noTraits, nil},
	slugs.NoEffectKey:                {NoEdit, NoEdit, noTraits, nil},
	slugs.NonBytearrayConverter:      {NoEdit, NoEdit, AboutValue, nil},
	slugs.OffsetLagHigh:              {NoEdit, NoEdit, AboutValue | OnlyOffsets, nil},
	slugs.OffsetSyncsConflict:        {NoEdit, NoEdit, MayPreventStart | FixedFirst, codesOfRejectedConnector},
	slugs.OffsetSyncsDisabled:        {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.OffsetSyncsShared:          {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.OperatorManagedKey:         {NoEdit, NoEdit, noTraits, nil},
	slugs.PlaceholderUnresolved:      {NoEdit, NoEdit, noTraits, nil},
	slugs.PolicyMismatch:             {NoEdit, NoEdit, OnlyOffsets, codesOfNamingMismatch},
	slugs.QuotedValue:                {Unquote, Unquote, AboutValue | MayPreventStart | FixedFirst, nil},
	slugs.RecordsArriveTwice:         {NoEdit, NoEdit, HarmsLater | UnseenOnClusters, []Code{codes.GroupWrittenByTwoFlows}},
	slugs.RecordsRerouted:            {NoEdit, NoEdit, HarmsLater, []Code{codes.CheckpointTopicUnknown}},
	slugs.RecordsTransformed:         {NoEdit, NoEdit, noTraits, nil},
	slugs.RefreshDisabled:            {NoEdit, NoEdit, HarmsLater, nil},
	slugs.RegexComma:                 {NoEdit, NoEdit, AboutValue | MayPreventStart, nil},
	slugs.RemovedKey:                 {RenameKey, RenameKey, noTraits, nil},
	slugs.ReplicatedFromTheMiddle:    {NoEdit, NoEdit, HarmsLater | UnseenOnClusters, nil},
	slugs.ReplicationFactorDefault:   {NoEdit, NoEdit, noTraits, nil},
	slugs.ReplicationFactorLow:       {NoEdit, NoEdit, AboutValue, nil},
	slugs.ReplicationFactorRefused:   {NoEdit, NoEdit, noTraits, nil},
	slugs.ReplicationFactorTooHigh:   {NoEdit, NoEdit, AboutValue, nil},
	slugs.ReplicationStalled:         {NoEdit, NoEdit, HarmsLater | UnseenOnClusters, nil},
	slugs.SameCluster:                {NoEdit, NoEdit, HarmsLater | UnseenOnClusters, nil},
	slugs.SecretsInline:              {NoEdit, NoEdit, noTraits, nil},
	slugs.SeparatorInAlias:           {NoEdit, NoEdit, noTraits, nil},
	slugs.SeparatorMismatch:          {NoEdit, NoEdit, OnlyOffsets, codesOfNamingMismatch},
	slugs.SettingOutranked:           {NoEdit, NoEdit, noTraits, nil},
	slugs.StateMismatch:              {NoEdit, NoEdit, noTraits, nil},
	slugs.StrimziMissingField:        {NoEdit, NoEdit, noTraits, nil},
	slugs.StrimziNotReady:            {NoEdit, NoEdit, HarmsLater, nil},
	slugs.StrimziUnknownField:        {NoEdit, RenameKey, noTraits, nil},
	slugs.SyntaxError:                {NoEdit, NoEdit, MayPreventStart, nil},
	slugs.TopicNotReplicated:         {NoEdit, NoEdit, noTraits, nil},
	slugs.TrailingWhitespace:         {TrimSpace, NoEdit, AboutValue, nil},
	slugs.TwoWayFlows:                {NoEdit, NoEdit, noTraits, nil},
	slugs.TwoWayGroupSync:            {NoEdit, NoEdit, OnlyOffsets, nil},
	slugs.UnknownAliasInFlow:         {NoEdit, NoEdit, noTraits, []Code{codes.FlowNotFound}},
	slugs.UnknownKey:                 {NoEdit, NoEdit, noTraits, nil},
	slugs.VersionKnownBugs:           {NoEdit, NoEdit, noTraits, nil},
	slugs.VersionTooOldForKey:        {NoEdit, NoEdit, MayPreventStart, nil},
	slugs.WorkerGroupCollision:       {NoEdit, NoEdit, HarmsLater | MayPreventStart, nil},
	slugs.WrongPrefix:                {RenameKey, NoEdit, noTraits, nil},
}

var (
	codesOfNamingMismatch = []Code{
		codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
		codes.CheckpointsMissing,
	}
	codesOfRejectedConnector = []Code{
		codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking, codes.TopicNotReplicated,
		codes.OffsetSyncsMissing, codes.CheckpointsMissing,
	}
	codesOfAlias = []Code{
		codes.LocationMismatch, codes.OffsetSyncsWrongAlias, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
		codes.OffsetSyncsTwice, codes.CheckpointsMissing,
	}
)

// IsSwitchedOff reports whether a slug only says that a flow, or its group offset sync, is not enabled.
func IsSwitchedOff(slug Slug) bool {
	return slug == slugs.GroupOffsetSyncDisabled || slug == slugs.FlowNotEnabled
}
