package cli

import (
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/security"
)

// secretFlags declares the flags that allow reading credentials which the configuration only refers to, such as ${file:...}.
func secretFlags(o *security.CredentialOptions) cmdline.FlagTable {
	return cmdline.FlagTable{
		{
			Name:  "resolve-secrets",
			Value: cmdline.BoolValue(&o.ResolveProviders),
			Usage: "resolve ${file:…}, ${env:…} and ${directory:…} references in the configuration on this host",
		},
		{
			Name:  "secrets-dir",
			Value: cmdline.StringValue(&o.SecretsDir, ""),
			Usage: "directory of Kubernetes secrets as DIR/NAME/KEY, for ${secrets:…} and KafkaMirrorMaker2 resources",
		},
		{
			Name:  "aws-credentials",
			Value: cmdline.StringValue(&o.AWSCredentials, ""),
			Usage: "credentials for AWS_MSK_IAM: env, web-identity, container, or profile:NAME " +
				"(default: from sasl.jaas.config)",
		},
		{
			Name:  "aws-instance-metadata",
			Value: cmdline.BoolValue(&o.AllowInstanceMetadata),
			Usage: "allow AWS_MSK_IAM to query the metadata service of this EC2 instance",
		},
	}
}
