package lint

import (
	"strings"
	"testing"
)

func mskConnector(class, worker string) string {
	return `resource "aws_mskconnect_connector" "c" {
  connector_configuration = {
    "connector.class"                  = "` + class + `"
    "source.cluster.alias"             = "a"
    "source.cluster.bootstrap.servers" = var.a
    "target.cluster.bootstrap.servers" = var.b
    "errors.tolerance"                 = "all" # for now
  }
  tags = merge(var.tags, { team = "x" })
  kafka_cluster {
    apache_kafka_cluster { bootstrap_servers = ` + worker + ` }
  }
}
`
}

const manifest = `resource "kubernetes_manifest" "m" {
  manifest = {
    apiVersion = "kafka.strimzi.io/v1beta2"
    kind       = "KafkaMirrorMaker2"
    spec = {
      connectCluster = "b"
      clusters = [{ alias = "a", bootstrapServers = var.a }, { alias = "b", bootstrapServers = var.b }]
      mirrors = [{
        sourceCluster = "a"
        targetCluster = "b"
        sourceConnector = {}
        checkpointConnector = {
          config = CONFIG
        }
      }]
    }
  }
}
`

func TestTerraformResources(t *testing.T) {
	const syncOff = "group-offset-sync-disabled"
	aiven := "resource \"aiven_mirrormaker_replication_flow\" \"f\" {\n  source_cluster = var.a\n  target_cluster = var.b\n  enable = true\n"
	const unreadable = "configuration-unreadable"
	const connector = `{ "connector.class" = "MirrorSourceConnector", "source.cluster.alias" = n }`
	const local = "locals {\n  c = { \"connector.class\" = \"MirrorCheckpointConnector\" }\n"
	const loop = "locals {\n  c = { for n in var.n : n => { \"connector.class\" = \"MirrorSourceConnector\", \"tasks.max\" = \"x\" } }\n}\n"
	for _, c := range []slugCase{
		{name: "merged local", file: local + "  all = merge(tomap(var.c), local.c)\n}\n", slug: syncOff},
		{name: "another local is merged", file: local + "  tags = merge(local.common, var.t)\n}\n", slug: syncOff, want: "2:error"},
		{name: "list from a for expression", file: "locals {\n  c = [for n in var.n : " + connector + "]\n}\n", slug: unreadable, want: "2:error"},
		{name: "commented out", file: "locals {\n  // c = " + connector + "\n}\n", slug: unreadable},
		{name: "read", file: "locals {\n  c = " + connector + "\n}\n", slug: unreadable},
		{name: "for expression", file: loop, slug: "malformed-value", want: "2:error"},
		{name: "worker on the source", file: mskConnector("MirrorSourceConnector", "var.a"), slug: "connect-cluster-not-target", want: "11:error"},
		{name: "worker on the target", file: mskConnector("MirrorSourceConnector", "var.b"), slug: "connect-cluster-not-target"},
		{name: "first of two resources, with a comment", slug: "errors-tolerated", want: "7:warning",
			file: mskConnector("MirrorSourceConnector", "var.b") + mskConnector("MirrorCheckpointConnector", "var.b")},
		{name: "merged tags", file: mskConnector("MirrorCheckpointConnector", "var.b"), slug: syncOff, want: "3:error"},
		{name: "manifest", file: strings.Replace(manifest, "CONFIG", "{}", 1), slug: syncOff, want: "12:error"},
		{name: "merged config", file: strings.Replace(manifest, "CONFIG", `merge(var.c, { "tasks.max" = 1 })`, 1), slug: syncOff},
		{name: "config in a variable", file: strings.Replace(manifest, "CONFIG", "var.c", 1), slug: syncOff},
		{name: "here-document", file: "locals {\n  text = <<EOT\n" + oneFlow + "EOT\n}\n", slug: syncOff, want: "6:error"},
		{name: "Aiven's default", file: aiven + "}\n", slug: syncOff, want: "4:warning", text: "Set sync_group_offsets_enabled = true"},
		{name: "Aiven syncs", file: aiven + "  sync_group_offsets_enabled = true\n}\n", slug: syncOff},
		{name: "Aiven supplies addresses", file: aiven + "}\n", slug: "bootstrap-servers-missing"},
	} {
		c.run(t)
	}
}
