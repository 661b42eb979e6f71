package security

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security/aws"
)

const iamHandler = "software.amazon.msk.auth.iam.IAMClientCallbackHandler"

// mskMechanism builds the AWS_MSK_IAM mechanism. It takes credentials only from the source that the login module or a flag names. Amazon's
// client, by contrast, tries a chain of sources that includes the EC2 instance metadata service.
func mskMechanism(l loginModule) (sasl.Mechanism, error) {
	if h := l.p.get("sasl.client.callback.handler.class"); h != "" && h != iamHandler {
		return nil, l.p.err("sasl.client.callback.handler.class", "the Java class "+h+" is not supported", "set it to "+iamHandler)
	}
	source, err := l.awsSource()
	if err != nil {
		return nil, err
	}
	return mskIAM{l, aws.CachingProvider(source)}, nil
}

// awsRegion matches a region, such as eu-west-1 or us-gov-east-1, anywhere in a host name, where Amazon's client finds it too.
var awsRegion = lazy.MustCompile(`\b(?:eusc-)?[a-z]{2}(?:-gov|-iso[a-z]?)?-(?:central|(?:north|south|east|west){1,2})-\d+`)

// mskIAM signs each login for the broker's own region, since the two clusters may be in different ones.
type mskIAM struct {
	module      loginModule
	credentials aws.CredentialsProvider
}

func (mskIAM) Name() string { return "AWS_MSK_IAM" }

func (m mskIAM) Start(ctx context.Context) (sasl.StateMachine, []byte, error) {
	c, err := m.credentials(ctx)
	if err != nil {
		return nil, nil, m.module.err("no AWS credentials: "+err.Error(), "correct that, or choose another source with --aws-credentials")
	}
	host := cmp.Or(sasl.MetadataFromContext(ctx), &sasl.Metadata{}).Host
	region := m.regionOf(host)
	if region == "" {
		return nil, nil, m.module.err("cannot sign the request: the host name "+host+" has no region",
			"use the broker host names that MSK provides, or set AWS_REGION")
	}
	login, err := aws.MSKLogin(host, region, c, time.Now())
	return m, login, err
}

func (m mskIAM) regionOf(host string) string {
	if found := awsRegion.FindAllString(strings.ToLower(host), -1); len(found) > 0 {
		return found[len(found)-1] // the cluster's own name comes first, and may contain another region
	}
	env := m.module.p.options.env
	return cmp.Or(env("AWS_REGION"), env("AWS_DEFAULT_REGION"))
}

func (mskIAM) Next(_ context.Context, reply []byte) (bool, []byte, error) {
	if len(reply) == 0 {
		return false, nil, errors.New("the broker did not confirm the AWS_MSK_IAM login")
	}
	return true, nil, nil
}

func (l loginModule) awsSource() (aws.CredentialsProvider, error) {
	w, o := aws.CredentialsLoader{Getenv: l.p.options.Getenv}, l.options
	var base aws.CredentialsProvider
	flag, profile, _ := strings.Cut(l.p.options.AWSCredentials, ":")
	fromProfile := func(name string) aws.CredentialsProvider {
		config, secrets := w.ProfileFiles()
		l.p.options.inputs.watch(config)
		l.p.options.inputs.watch(secrets)
		return w.FromProfile(name, l.p.options.AllowInstanceMetadata)
	}
	switch {
	case flag == "env":
		base = w.FromEnvironment
	case flag == "web-identity":
		base = w.FromWebIdentity
	case flag == "container":
		base = w.FromContainer
	case flag == "profile":
		base = fromProfile(profile)
	case o["awsProfileName"] != "": // Amazon's MSKCredentialProvider asks the profile before the role
		if o["awsRoleArn"] != "" {
			l.p.note(jaasKey, "as in Amazon's client, awsRoleArn is not used next to awsProfileName; to assume the role, "+
				"add --aws-credentials profile:"+o["awsProfileName"])
		}
		return fromProfile(o["awsProfileName"]), nil
	case o["awsRoleAccessKeyId"] != "" && o["awsRoleSecretAccessKey"] != "":
		base = aws.StaticProvider(aws.Credentials{
			AccessKey:    o["awsRoleAccessKeyId"],
			SecretKey:    secret.New(o["awsRoleSecretAccessKey"]),
			SessionToken: secret.New(o["awsRoleSessionToken"]),
		})
	case l.p.options.AllowInstanceMetadata:
		base = w.FromInstanceMetadata
	default:
		return nil, l.err("the login module specifies no AWS credentials, and default locations are not searched",
			"choose a source: --aws-credentials env, web-identity, container or profile:NAME, or --aws-instance-metadata on an EC2 instance")
	}
	if o["awsRoleArn"] == "" {
		return base, nil
	}
	return w.AssumeRole(aws.Role{
		ARN:         o["awsRoleArn"],
		SessionName: o["awsRoleSessionName"],
		ExternalID:  o["awsRoleExternalId"],
		Region:      o["awsStsRegion"],
	}, base), nil
}
