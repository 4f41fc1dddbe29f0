// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/listvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// The names of the attributes that the code reads in more than one place.
const (
	attrBootstrapServers = "bootstrap_servers"
	attrClusterID        = "cluster_id"
	attrClientID         = "client_id"
	attrRequestTimeout   = "request_timeout"
	attrPlanValidation   = "plan_validation"
	attrUnmanagedKeys    = "unmanaged_keys"
	attrDeletableTopics  = "deletable_topics"
	attrFailOnRisks      = "fail_on_risks"
	attrAcceptRisks      = "accept_risks"
	attrProtected        = "protected_principals"
	attrTLS              = "tls"
	attrSASL             = "sasl"

	attrReassignment      = "reassignment"
	attrThrottle          = "throttle_bytes_per_second"
	attrMaxMovesPerBroker = "max_moves_per_broker"
	attrStallTimeout      = "stall_timeout"
)

// maxMovesPerBroker is the limit of max_moves_per_broker.
const maxMovesPerBroker = 1 << 20

// Schema returns the schema of the provider block.
func (p *kafkaProvider) Schema(_ context.Context, _ provider.SchemaRequest, resp *provider.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Manages topics, ACLs, SCRAM users, quotas and replica placement in Apache Kafka, and the configs of topics, brokers, groups and client metrics.",
		Attributes: map[string]schema.Attribute{
			attrBootstrapServers: schema.ListAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.List{listvalidator.ValueStringsAre(addressValidator)},
				MarkdownDescription: "Broker addresses as `host:port`. One reachable address is enough, because the provider discovers the other " +
					"brokers. An element may be a list with commas. An address may begin with `PLAINTEXT://`, `SSL://`, `SASL_PLAINTEXT://` or " +
					"`SASL_SSL://`, which must match `tls` and `sasl`. Required here or in the environment, unless the provider is not used. " +
					"Environment variable: `KAFKA_BOOTSTRAP_SERVERS`, separated by commas or line breaks.",
			},
			attrClusterID: textAttribute("ID of the Kafka cluster that this configuration manages. Plan and apply fail on any other cluster before " +
				"they read or write anything. Default: any cluster. Environment variable: `KAFKA_CLUSTER_ID`."),
			attrClientID: textAttribute("Client ID that the provider sends to the brokers, for example for quotas. " +
				"Default: `" + kafkaapi.DefaultClientID + "`. Environment variable: `KAFKA_CLIENT_ID`."),
			attrRequestTimeout: schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{durationValidator},
				MarkdownDescription: "Timeout for one request to a broker, including the connection. A duration such as `30s`, maximum `24h`. " +
					"Default: `30s`. Environment variable: `KAFKA_REQUEST_TIMEOUT`.",
			},
			attrPlanValidation: schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{stringvalidator.OneOf(planValidations...)},
				MarkdownDescription: "Result of the plan when brokers reject a planned change: an error (`error`) or a warning (`warn`). With " +
					"`warn`, the apply still stops if a broker rejects the cluster default. With " +
					"`off`, the brokers validate nothing in advance, not even the cluster default, and the provider does not check names and types of configs. " +
					"All other checks still run. Default: `error`. Environment variable: `KAFKA_PLAN_VALIDATION`.",
			},
			attrUnmanagedKeys: schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.ValueStringsAre(shared.Glob)},
				MarkdownDescription: "Names or patterns of configs that other tools manage. Resources ignore these configs unless they declare " +
					"them. If a resource stops declaring a config, the apply resets it once, even if it is listed here. " +
					"The plan stops if that reset is a risk, for example if it shortens the retention of stored records. " +
					"`*` matches any text, `?` one character, `[a-z]` one character of a range. Default: none. " +
					"Environment variable: `KAFKA_UNMANAGED_KEYS`, separated by commas or line breaks.",
			},
			attrDeletableTopics: schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.ValueStringsAre(shared.Glob)},
				MarkdownDescription: "Names or patterns of topics that may be deleted or replaced although `deletion_protection` is `true`. " +
					"A topic with records also needs an entry in `accept_risks`. " +
					"The plan warns for each, except with `-replace` or `replace_triggered_by`. " +
					"A pattern never matches an internal topic. Default: none. " +
					"Environment variable: `KAFKA_DELETABLE_TOPICS`, separated by commas or line breaks.",
			},
			attrFailOnRisks: schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.ValueStringsAre(riskValidator)},
				MarkdownDescription: "Risks that also stop a change if the provider cannot check them, for example because a permission is missing. " +
					"Add `outage` and `lockout` to be stricter than the default. The other names, `data_loss`, `unread_data_loss`, `key_order`, " +
					"`overwrite` and `exposure`, are valid and change nothing. A risk that was found always stops, and so do most changes " +
					"that may delete records or add partitions and cannot be checked. Some checks give only a note, even with this attribute. " +
					"While `fail_on_risks` itself is unknown, it counts as all risks. Default: none. " +
					"Environment variable: `KAFKA_FAIL_ON_RISKS`, separated by commas or line breaks.",
			},
			attrAcceptRisks: schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.ValueStringsAre(acceptedRiskValidator)},
				MarkdownDescription: "Risks that cause a warning instead of an error. The plan and the apply both need them. Each is `<name>:<object>`, " +
					"such as `unread_data_loss:orders`, or a pattern such as `*:test-*`. The error of a risk proposes its entry. " +
					"An entry may end with its last day in UTC: `data_loss:orders@2027-01-31`. Default: none. " +
					"Environment variable: `KAFKA_ACCEPT_RISKS`, separated by commas or line breaks.",
			},
			attrProtected: schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.ValueStringsAre(protectedValidator)},
				MarkdownDescription: "Principals that the risk `lockout` protects like Terraform's own, such as `User:terraform-apply`. " +
					"If one user plans and another one applies, name the apply user in the plan job. Default: none. " +
					"Environment variable: `KAFKA_PROTECTED_PRINCIPALS`, separated by line breaks, or by semicolons like `super.users`.",
			},
			attrTLS:          tlsAttribute(),
			attrSASL:         saslAttribute(),
			attrReassignment: reassignmentAttribute(),
		},
	}

	for _, flat := range flatAttributes {
		resp.Schema.Attributes[flat.name] = flat.schema()
	}
}

func tlsAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional: true,
		MarkdownDescription: "Enables TLS (version 1.2 or later). An empty value, `tls = {}`, is enough. If this attribute is not set, " +
			"`KAFKA_TLS_ENABLED=true` enables TLS.",
		Attributes: map[string]schema.Attribute{
			"ca_certificate": textAttribute("Certificates of the certificate authorities (CAs) that signed the broker certificates: PEM text, or " +
				"the path of a PEM file or a truststore (PKCS #12 or JKS). Default: the CAs of the operating system. " +
				"Environment variable: `KAFKA_TLS_CA_CERTIFICATE`."),
			"ca_passphrase": secretAttribute("Passphrase of the truststore in `ca_certificate`. Environment variable: `KAFKA_TLS_CA_PASSPHRASE`."),
			"client_certificate": textAttribute("Client certificate for mutual TLS with its intermediate certificates: PEM text, or the path of " +
				"a PEM file or a keystore (PKCS #12 or JKS). Environment variable: `KAFKA_TLS_CLIENT_CERTIFICATE`."),
			"client_key": secretAttribute("Private key of `client_certificate`: PEM text (PKCS #8, PKCS #1 or SEC 1), or the path of a PEM " +
				"file or a keystore with one key. Environment variable: `KAFKA_TLS_CLIENT_KEY`."),
			"client_key_passphrase": secretAttribute("Passphrase of the keystore, or of an encrypted `client_key` (PKCS #8 with PBES2, or " +
				"legacy PEM encryption). Environment variable: `KAFKA_TLS_CLIENT_KEY_PASSPHRASE`."),
			"server_name": textAttribute("Host name to expect in the broker certificates. The provider also sends it to every broker as the TLS server name (SNI), " +
				"so do not set it if a router chooses the broker by that name. Default: the host that the provider connects to. " +
				"Environment variable: `KAFKA_TLS_SERVER_NAME`."),
			"insecure_skip_verify": schema.BoolAttribute{
				Optional: true,
				MarkdownDescription: "Whether to skip verification of the broker certificates. This exposes all traffic, including passwords, to " +
					"man-in-the-middle attacks. Use it only for testing. Default: `false`. Environment variable: " +
					"`KAFKA_TLS_INSECURE_SKIP_VERIFY`.",
			},
		},
	}
}

// textAttribute returns an optional attribute that rejects an empty text.
func textAttribute(description string) schema.StringAttribute {
	return schema.StringAttribute{Optional: true, Validators: []validator.String{stringvalidator.LengthAtLeast(1)}, MarkdownDescription: description}
}

// secretAttribute returns a textAttribute whose value Terraform hides.
func secretAttribute(description string) schema.StringAttribute {
	attribute := textAttribute(description)
	attribute.Sensitive = true
	return attribute
}

func saslAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional:            true,
		MarkdownDescription: "Enables SASL authentication. If this attribute is not set, `KAFKA_SASL_MECHANISM` enables SASL.",
		Attributes: map[string]schema.Attribute{
			"mechanism": schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{mechanismValidator},
				MarkdownDescription: "SASL mechanism: `PLAIN`, `SCRAM-SHA-256`, `SCRAM-SHA-512`, `OAUTHBEARER`, `AWS_MSK_IAM` (requires `tls`) " +
					"or `GSSAPI`. Required here or in the environment. Options of another mechanism are an error. Environment " +
					"variable: `KAFKA_SASL_MECHANISM`.",
			},
			"username":    textAttribute("User name for `PLAIN` and `SCRAM`. Environment variable: `KAFKA_SASL_USERNAME`."),
			"password":    secretAttribute("Password for `PLAIN` and `SCRAM`. Environment variable: `KAFKA_SASL_PASSWORD`."),
			"oauthbearer": oauthBearerAttribute(),
			"aws_msk_iam": mskAttribute(),
			"gssapi":      gssapiAttribute(),
		},
	}
}

func oauthBearerAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional: true,
		MarkdownDescription: "Options for `OAUTHBEARER`. Set `token`, `token_file`, or `token_url` with the client credentials to request " +
			"tokens.",
		Attributes: map[string]schema.Attribute{
			"token": secretAttribute("Static access token. The provider does not refresh it. Environment variable: " +
				"`KAFKA_SASL_OAUTHBEARER_TOKEN`."),
			"token_file": textAttribute("Path of a file with an access token that another program renews. The provider reads it for " +
				"each login. Environment variable: `KAFKA_SASL_OAUTHBEARER_TOKEN_FILE`."),
			"token_url": schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{tokenURLValidator},
				MarkdownDescription: "URL of the token endpoint (`http` or `https`). CAs of the operating system and of `tls.ca_certificate` are " +
					"trusted. The provider requests a new token before the old one expires. Environment variable: " +
					"`KAFKA_SASL_OAUTHBEARER_TOKEN_URL`.",
			},
			"client_id":     textAttribute("Client ID for the token endpoint. Environment variable: `KAFKA_SASL_OAUTHBEARER_CLIENT_ID`."),
			"client_secret": secretAttribute("Client secret for the token endpoint. Environment variable: `KAFKA_SASL_OAUTHBEARER_CLIENT_SECRET`."),
			"client_assertion_file": textAttribute("Path of a file with a signed JWT to send instead of `client_secret`. The provider reads " +
				"it each time a login needs a new token. Environment variable: `KAFKA_SASL_OAUTHBEARER_CLIENT_ASSERTION_FILE`."),
			"token_parameters": schema.MapAttribute{
				ElementType: types.StringType,
				Optional:    true,
				MarkdownDescription: "Additional parameters for the token endpoint, such as `audience`. Default: none. " +
					"Environment variable: `KAFKA_SASL_OAUTHBEARER_TOKEN_PARAMETERS`, as `k=v,k=v` or with one `k=v` in each line.",
			},
			"scopes": schema.ListAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.List{listvalidator.ValueStringsAre(stringvalidator.LengthAtLeast(1))},
				MarkdownDescription: "OAuth scopes to request. Default: none. Environment variable: `KAFKA_SASL_OAUTHBEARER_SCOPES`, separated " +
					"by commas or line breaks.",
			},
			"extensions": schema.MapAttribute{
				ElementType: types.StringType,
				Optional:    true,
				MarkdownDescription: "SASL extensions to send to the brokers with the token, such as `logicalCluster`. Default: none. " +
					"Environment variable: `KAFKA_SASL_OAUTHBEARER_EXTENSIONS`, as `k=v,k=v` or with one `k=v` in each line.",
			},
		},
	}
}

func mskAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional: true,
		MarkdownDescription: "Options for `AWS_MSK_IAM`. Without `access_key`, AWS credentials come from the default credential chain: environment variables, " +
			"shared files, web identity, container or instance.",
		Attributes: map[string]schema.Attribute{
			"region": textAttribute("AWS region of the cluster. Default: `AWS_REGION`, `AWS_DEFAULT_REGION` or the region of the AWS profile. " +
				"Environment variable: `KAFKA_SASL_AWS_MSK_IAM_REGION`."),
			"profile": textAttribute("AWS profile to take credentials from. Default: `AWS_PROFILE`, or the default credential chain. Environment " +
				"variable: `KAFKA_SASL_AWS_MSK_IAM_PROFILE`."),
			"role_arn": textAttribute("ARN of an IAM role to assume. Default: the provider uses the credentials directly. Environment variable: " +
				"`KAFKA_SASL_AWS_MSK_IAM_ROLE_ARN`."),
			"external_id": textAttribute("External ID for assuming `role_arn`. Environment variable: `KAFKA_SASL_AWS_MSK_IAM_EXTERNAL_ID`."),
			"access_key": secretAttribute("AWS access key ID. It takes precedence over `profile` and the default credential chain. " +
				"Environment variable: `KAFKA_SASL_AWS_MSK_IAM_ACCESS_KEY`."),
			"secret_key": secretAttribute("Secret of `access_key`. Environment variable: `KAFKA_SASL_AWS_MSK_IAM_SECRET_KEY`."),
			"session_token": secretAttribute("Session token of a temporary `access_key`. Environment variable: " +
				"`KAFKA_SASL_AWS_MSK_IAM_SESSION_TOKEN`."),
		},
	}
}

func gssapiAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional: true,
		MarkdownDescription: "Options for `GSSAPI` (Kerberos). If neither `keytab_path` nor `password` is set, the provider uses the " +
			"ticket cache of `kinit` (`KRB5CCNAME`, or `/tmp/krb5cc_` followed by the user ID).",
		Attributes: map[string]schema.Attribute{
			"service_name": textAttribute("Service name in the principals of the brokers, such as `kafka` in `kafka/host@REALM`. Default: `kafka`. " +
				"Environment variable: `KAFKA_SASL_GSSAPI_SERVICE_NAME`."),
			"realm":       textAttribute("Kerberos realm of the user. Environment variable: `KAFKA_SASL_GSSAPI_REALM`."),
			"keytab_path": textAttribute("Path to the keytab file. Environment variable: `KAFKA_SASL_GSSAPI_KEYTAB_PATH`."),
			"krb5_config_path": textAttribute("Path to the Kerberos configuration file. Default: `KRB5_CONFIG`, or `/etc/krb5.conf`. Environment " +
				"variable: `KAFKA_SASL_GSSAPI_KRB5_CONFIG_PATH`."),
			"username": textAttribute("User name without the realm. Environment variable: `KAFKA_SASL_GSSAPI_USERNAME`."),
			"password": secretAttribute("Password of the user. Environment variable: `KAFKA_SASL_GSSAPI_PASSWORD`."),
		},
	}
}

func reassignmentAttribute() schema.SingleNestedAttribute {
	return schema.SingleNestedAttribute{
		Optional:            true,
		MarkdownDescription: "Limits for moving replicas. They apply to all topics together.",
		Attributes: map[string]schema.Attribute{
			attrThrottle: schema.Int64Attribute{
				Optional:   true,
				Validators: []validator.Int64{int64validator.AtLeast(1)},
				MarkdownDescription: "Maximum rate at which each broker receives, and sends, the replicas that move. For example, `52428800` is " +
					"50 MiB/s. Kafka also counts the followers that are in sync, so the rate must exceed the write rate of a broker's " +
					"moving partitions times their followers, including the new ones. " +
					"A broker on which another tool has set a rate keeps that rate. " +
					"Default: no throttle. Environment variable: `KAFKA_REASSIGNMENT_THROTTLE_BYTES_PER_SECOND`.",
			},
			attrMaxMovesPerBroker: schema.Int64Attribute{
				Optional:   true,
				Validators: []validator.Int64{int64validator.Between(1, maxMovesPerBroker)},
				MarkdownDescription: "Maximum number of replicas that are copied to, copied from or removed from one broker at the same time, " +
					"over all topics. Topics with `wait_for_completion = false` ignore this limit. " +
					"If one partition alone exceeds the limit, it starts when no other replica moves on its brokers. " +
					"Reassignments of other tools do not count towards the limit. " +
					"Default: `5`. Environment variable: `KAFKA_REASSIGNMENT_MAX_MOVES_PER_BROKER`.",
			},
			attrStallTimeout: schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{durationValidator},
				MarkdownDescription: "Time without progress after which apply stops waiting for a reassignment and reports the reason. " +
					"Progress means that the bytes still to copy decrease. Apply also waits this long for a broker that is down, " +
					"for example during a restart, for an unhealthy replica that keeps a partition from starting, " +
					"and for a new leader that is behind on tiered storage. " +
					"A duration, maximum `24h`. " +
					"Default: `10m`. Environment variable: `KAFKA_REASSIGNMENT_STALL_TIMEOUT`.",
			},
		},
	}
}

// optionNames returns the paths of the attributes that have a value, such as oauthbearer.token, in
// alphabetical order.
func optionNames(a schema.SingleNestedAttribute) []string {
	var names []string
	for name, attribute := range a.Attributes {
		nested, ok := attribute.(schema.SingleNestedAttribute)
		if !ok {
			names = append(names, name)
			continue
		}
		for _, inner := range optionNames(nested) {
			names = append(names, name+"."+inner)
		}
	}
	slices.Sort(names)
	return names
}
