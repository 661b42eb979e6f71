package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/acl"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// requestsByACL groups the requests by the operation and resource type that a broker requires for them.
var requestsByACL = map[string][]kmsg.Key{
	"DESCRIBE on CLUSTER":         {kmsg.ListGroups, kmsg.DescribeACLs, kmsg.DescribeCluster},
	"DESCRIBE_CONFIGS on CLUSTER": {kmsg.DescribeConfigs, kmsg.DescribeClientQuotas},
	"DESCRIBE on TOPIC":           {kmsg.Metadata, kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch, kmsg.OffsetFetch},
	"DESCRIBE_CONFIGS on TOPIC":   {kmsg.DescribeConfigs},
	"READ on TOPIC":               {kmsg.Fetch, kmsg.DescribeProducers, kmsg.OffsetCommit, kmsg.OffsetDelete},
	"READ on GROUP":               {kmsg.OffsetCommit, kmsg.AlterShareGroupOffsets},
	"DELETE on GROUP":             {kmsg.DeleteGroups, kmsg.OffsetDelete, kmsg.DeleteShareGroupOffsets},
	"DESCRIBE on GROUP": {
		kmsg.FindCoordinator, kmsg.OffsetFetch, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.ShareGroupDescribe,
		kmsg.StreamsGroupDescribe, kmsg.DescribeShareGroupOffsets,
	},
}

var requestsWithoutPrintedACL = []kmsg.Key{
	kmsg.ApiVersions, kmsg.SASLHandshake, // they precede authentication
	kmsg.CreateTopics, kmsg.DescribeTransactions, // they test what MirrorMaker 2 may do
	kmsg.ReadShareGroupState, // it needs ClusterAction, which is meant for brokers
}

func TestPrintedACLsCoverEveryRequest(t *testing.T) {
	forReads, forWrites := printedACLs(t, acl.PurposeDiagnose), printedACLs(t, acl.PurposeApply)
	listed := slices.Clone(requestsWithoutPrintedACL)
	for needed, keys := range requestsByACL {
		listed = append(listed, keys...)
		for _, key := range keys {
			if isPrinted := forReads[needed] || isWriteRequest(key.Request()) && forWrites[needed]; !isPrinted {
				t.Errorf("%s needs %s: add that to internal/acl/doctor.go", key.Name(), needed)
			}
		}
	}
	for key := range requestRules {
		if !slices.Contains(listed, key) {
			t.Errorf("add %s to requestsByACL, under each ACL that it needs", key.Name())
		}
	}
}

// printedACLs returns what the acls command prints for a purpose, without clusters and resource names.
func printedACLs(t *testing.T, purpose acl.Purpose) map[string]bool {
	t.Helper()
	const text = "clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\n"
	setup, err := conf.ParseMM2Properties("mm2.properties", []byte(text), mm2.Version{})
	if err != nil {
		t.Fatal(err)
	}
	printed := map[string]bool{}
	for _, need := range acl.ComputeRequirements(setup, setup.Flows, []acl.Purpose{purpose}).Items {
		for _, operation := range need.Operations {
			for _, resource := range need.Resources {
				printed[operation+" on "+resource.Kind] = true
			}
		}
	}
	return printed
}
