// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	awscredentials "github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/logincreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// MSKIAM has the settings of IAM authentication for Amazon MSK. The default credential chain of AWS
// supplies the values that are empty.
type MSKIAM struct {
	Region, Profile string
	// ConfigFiles replace the shared configuration file, ~/.aws/config.
	ConfigFiles []string
	// AccessKey, SecretKey and SessionToken take precedence over all other credentials.
	AccessKey, SecretKey, SessionToken string
	// ContainerURI returns credentials for the token in ContainerToken. It takes precedence over Profile.
	ContainerURI   string
	ContainerToken *TokenFile
	// RoleARN is assumed with the credentials above.
	RoleARN, ExternalID, SessionName string
}

// Source returns a source of tokens signed with the credentials of the settings, or with those
// of RoleARN if it is set. A role in AWS_ROLE_ARN alone is assumed only where the chain does so, for
// example in a pod with a web identity. Source reads the shared configuration files and does not
// connect to AWS. Errors are *SettingError.
func (m MSKIAM) Source(ctx context.Context) (kafkaapi.TokenSource, error) {
	for _, path := range m.files() {
		if err := inputfile.Credentials.Check(path); err != nil {
			return nil, invalid("profile", "the AWS configuration cannot be loaded: %w", err)
		}
	}

	loaded, err := config.LoadDefaultConfig(ctx,
		config.WithCredentialsProvider(m.explicitCredentials()), config.WithSharedConfigFiles(m.ConfigFiles),
		config.WithRegion(m.Region), config.WithSharedConfigProfile(m.Profile)) // empty ones count as not set
	if err != nil {
		return nil, invalid("profile", "the AWS configuration cannot be loaded: %w", err)
	}
	if loaded.Region == "" {
		return nil, missing("region", "AWS region not set",
			"the mechanism AWS_MSK_IAM needs the region of the cluster. Set sasl.aws_msk_iam.region, AWS_REGION, or a region in the AWS profile")
	}
	loaded.Credentials = renewedAWS(loaded.Credentials)
	source := mskTokens{region: loaded.Region, credentials: loaded.Credentials}
	if m.RoleARN != "" {
		source.credentials = renewedAWS(stscreds.NewAssumeRoleProvider(sts.NewFromConfig(loaded), m.RoleARN, func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = cmp.Or(m.SessionName, "terraform-provider-kafka")
			if m.ExternalID != "" {
				o.ExternalID = &m.ExternalID
			}
		}))
	}
	return source, nil
}

// files returns the paths that the AWS SDK may read. Some are empty.
func (m MSKIAM) files() []string {
	return slices.Concat(m.ConfigFiles, []string{
		cmp.Or(os.Getenv("AWS_CONFIG_FILE"), config.DefaultSharedConfigFilename()),
		cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), config.DefaultSharedCredentialsFilename()),
		os.Getenv("AWS_CA_BUNDLE"),
		os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"),
		os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
	})
}

// explicitCredentials returns the credentials that replace the default chain, nil if there are none.
func (m MSKIAM) explicitCredentials() aws.CredentialsProvider {
	switch {
	case m.AccessKey != "":
		return awscredentials.NewStaticCredentialsProvider(m.AccessKey, m.SecretKey, m.SessionToken)
	case m.ContainerURI != "":
		return endpointcreds.New(m.ContainerURI, func(o *endpointcreds.Options) {
			o.AuthorizationTokenProvider = endpointcreds.TokenProviderFunc(func() (string, error) {
				return m.ContainerToken.current(), nil
			})
		})
	}
	return nil
}

// renewedAWS returns a provider that keeps and renews the credentials of another one.
func renewedAWS(provider aws.CredentialsProvider) aws.CredentialsProvider {
	words := expiring{name: "the AWS credentials", fix: "Get new AWS credentials, and run Terraform again."}
	return aws.CredentialsProviderFunc(newRenewer(words, func(ctx context.Context) (lease[aws.Credentials], error) {
		return awsLease(ctx, provider)
	}).get)
}

// awsRenewalWindow is how long before their end credentials are renewed. Amazon MSK ends a session
// when the credentials expire, and rejects a very short one.
const awsRenewalWindow = 5 * time.Minute

// awsLease asks a provider for new credentials.
func awsLease(ctx context.Context, provider aws.CredentialsProvider) (lease[aws.Credentials], error) {
	start := wallClock()
	got, err := provider.Retrieve(ctx)
	if err != nil && ctx.Err() != nil {
		return lease[aws.Credentials]{}, context.Cause(ctx)
	}

	// After a failed renewal, the SDK's cache returns its former credentials without the error, also
	// expired ones. An empty cache cannot. But "aws login" renews early only what the cache holds.
	if cache, ok := provider.(*aws.CredentialsCache); ok && (got.Source != logincreds.ProviderName || got.Expired()) {
		cache.Invalidate()
	}
	if err != nil {
		return lease[aws.Credentials]{}, explainAWS(err)
	}

	next := lease[aws.Credentials]{value: got}
	if got.CanExpire {
		next.renew, next.expires = got.Expires.Add(-awsRenewalWindow), got.Expires
	}
	// The SDK reports at most one hour for the role of an EC2 instance. The real end is then not known.
	if got.Source == ec2rolecreds.ProviderName && got.Expires.Sub(start) >= time.Hour {
		next.expires = time.Time{}
	}
	return next, nil
}

// awsRejections are the codes with which STS and IAM Identity Center reject a client, without the suffix
// "Exception". ExpiredToken is not one: a role stays valid after the credentials that assumed it.
var awsRejections = []string{"AccessDenied", "IDPRejectedClaim", "InvalidIdentityToken", "RegionDisabled", "Unauthorized"}

// awsError is an error response of AWS.
type awsError interface {
	error
	ErrorCode() string
}

// explainAWS returns the *kafkaapi.Fault for a failed request for credentials.
func explainAWS(err error) error {
	if found, ok := errors.AsType[*kafkaapi.Fault](err); ok { // about the credentials that assume a role
		return found
	}
	if response, ok := errors.AsType[awsError](err); ok && slices.Contains(awsRejections, strings.TrimSuffix(response.ErrorCode(), "Exception")) {
		return &kafkaapi.Fault{
			Kind:  "authentication failed",
			Found: fmt.Sprintf("AWS returned no credentials: %v", err),
			Fix:   "Check that the AWS identity is signed in and may assume the role.",
			Err:   kafkaapi.ErrAuthentication,
		}
	}
	return &kafkaapi.Fault{
		Kind:  "no AWS credentials",
		Found: fmt.Sprintf("AWS returned no credentials: %v", err),
		Fix:   "Configure AWS credentials, for example with AWS_PROFILE.",
		Err:   err,
	}
}

type mskTokens struct {
	region      string
	credentials aws.CredentialsProvider
}

// Token signs a new token for each login, so that none outlives its credentials. Only the credentials
// may need a request to AWS.
func (m mskTokens) Token(ctx context.Context) (kafkaapi.Token, error) {
	token, _, err := signer.GenerateAuthTokenFromCredentialsProvider(ctx, m.region, m.credentials)
	switch {
	case err == nil:
		return kafkaapi.Token{Value: token}, nil
	case errors.Is(err, context.Cause(ctx)):
		return kafkaapi.Token{}, context.Cause(ctx)
	}
	return kafkaapi.Token{}, explainAWS(err)
}
