name: Kafka

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "0 6 * * *"

permissions:
  contents: read

env:
  TERRAFORM_VERSION: 1.17.3 # exact, because only the version that saved a plan can apply it
  KAFKA_BOOTSTRAP_SERVERS: kafka-1.example.com:9093,kafka-2.example.com:9093
  KAFKA_CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_TLS_ENABLED: "true"
  KAFKA_SASL_MECHANISM: SCRAM-SHA-512
  # The plan also stops if it cannot check these two risks.
  KAFKA_FAIL_ON_RISKS: outage,lockout
  KAFKA_ACCEPT_RISKS: ${{ vars.KAFKA_ACCEPT_RISKS }}
  KAFKA_PROTECTED_PRINCIPALS: User:terraform-apply

# With exec, the signal that cancels a step reaches Terraform, and not only the shell.
jobs:
  plan:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    env:
      KAFKA_SASL_USERNAME: terraform-plan
      KAFKA_SASL_PASSWORD: ${{ secrets.KAFKA_PLAN_PASSWORD }}
    steps:
      - uses: actions/checkout@v7
      - uses: hashicorp/setup-terraform@v4
        with:
          terraform_version: ${{ env.TERRAFORM_VERSION }}
          terraform_wrapper: false
      - run: exec terraform init -input=false
      - run: exec sh ci/summary.sh Plan terraform plan -input=false -json -out=kafka.tfplan
      - run: exec sh ci/summary.sh Changes terraform show -no-color kafka.tfplan
      # Every reader of the repository can download the plan, with sensitive values in clear text.
      - uses: actions/upload-artifact@v7
        if: github.event_name == 'push'
        with:
          name: plan
          path: kafka.tfplan
          retention-days: 7

  apply:
    needs: plan
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    environment: production # has the secret, and the reviewers who approve the plan
    concurrency: kafka
    env:
      KAFKA_SASL_USERNAME: terraform-apply
      KAFKA_SASL_PASSWORD: ${{ secrets.KAFKA_APPLY_PASSWORD }}
    steps:
      - uses: actions/checkout@v7
      - uses: hashicorp/setup-terraform@v4
        with:
          terraform_version: ${{ env.TERRAFORM_VERSION }}
          terraform_wrapper: false
      - uses: actions/download-artifact@v8
        with:
          name: plan
      - run: exec terraform init -input=false
      - run: |
          echo "::stop-commands::$(openssl rand -hex 16)" # names in the output are no workflow commands
          exec terraform apply -input=false kafka.tfplan

  unmanaged:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    env:
      KAFKA_SASL_USERNAME: terraform-plan
      KAFKA_SASL_PASSWORD: ${{ secrets.KAFKA_PLAN_PASSWORD }}
    steps:
      - uses: actions/checkout@v7
      - uses: hashicorp/setup-terraform@v4
        with:
          terraform_version: ${{ env.TERRAFORM_VERSION }}
          terraform_wrapper: false
      - run: exec terraform init -input=false
      - run: exec terraform show -json > state.json
      - run: >-
          exec sh ci/summary.sh "Unmanaged objects" .terraform/providers/*/kafka-layout/kafka/*/*/terraform-provider-kafka*
          export -list -managed state.json -exclude-regex '-(changelog|repartition)$'
          -exclude-regex '(?i)-subscription-(registration|response)(-[0-9]+)?-topic$'
