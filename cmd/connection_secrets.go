package cmd

import (
	"github.com/mm2doctor/mm2doctor/internal/security"
)

// secretFlags declares the flags that allow reading credentials which the configuration only refers to, such as ${file:...}.
func secretFlags(o *security.CredentialOptions) flagTable {
	return flagTable{
		{
			name:  "resolve-secrets",
			value: boolValue(&o.ResolveProviders),
			usage: "resolve ${file:…}, ${env:…} and ${directory:…} references in the configuration on this host",
		},
		{
			name:  "secrets-dir",
			value: stringValue(&o.SecretsDir, ""),
			usage: "directory of Kubernetes secrets as DIR/NAME/KEY, for ${secrets:…} and KafkaMirrorMaker2 resources",
		},
		{
			name:  "aws-credentials",
			value: stringValue(&o.AWSCredentials, ""),
			usage: "credentials for AWS_MSK_IAM: env, web-identity, container, or profile:NAME " +
				"(default: from sasl.jaas.config)",
		},
		{
			name:  "aws-instance-metadata",
			value: boolValue(&o.AllowInstanceMetadata),
			usage: "allow AWS_MSK_IAM to query the metadata service of this EC2 instance",
		},
	}
}
