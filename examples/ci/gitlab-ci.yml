image:
  name: hashicorp/terraform:1.17.3 # exact, because only the version that saved a plan can apply it
  entrypoint: [""]

variables:
  KAFKA_BOOTSTRAP_SERVERS: kafka-1.example.com:9093,kafka-2.example.com:9093
  KAFKA_CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_TLS_ENABLED: "true"
  KAFKA_SASL_MECHANISM: SCRAM-SHA-512
  SUMMARY_FILE: summary.txt
  # The plan also stops if it cannot check these two risks.
  KAFKA_FAIL_ON_RISKS: outage,lockout
  KAFKA_ACCEPT_RISKS: "" # a variable of the project or the pipeline overrides it
  KAFKA_PROTECTED_PRINCIPALS: User:terraform-apply

plan:
  stage: test
  variables:
    KAFKA_SASL_USERNAME: terraform-plan
    KAFKA_SASL_PASSWORD: $KAFKA_PLAN_PASSWORD
  script:
    - apk add --no-cache jq
    - terraform init -input=false
    - sh ci/summary.sh Plan terraform plan -input=false -json -out=kafka.tfplan
    - sh ci/summary.sh Changes terraform show -no-color kafka.tfplan
  artifacts:
    when: always
    expose_as: Kafka plan
    paths: [summary.txt, kafka.tfplan]
    access: developer # the plan has sensitive values in clear text
    expire_in: 1 week

apply:
  stage: deploy
  environment: production
  resource_group: kafka
  variables:
    KAFKA_SASL_USERNAME: terraform-apply
    KAFKA_SASL_PASSWORD: $KAFKA_APPLY_PASSWORD # a protected variable
  script:
    - terraform init -input=false
    - terraform apply -input=false kafka.tfplan
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: never
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual

unmanaged:
  stage: test
  variables:
    KAFKA_SASL_USERNAME: terraform-plan
    KAFKA_SASL_PASSWORD: $KAFKA_PLAN_PASSWORD
  script:
    - apk add --no-cache jq
    - terraform init -input=false
    - terraform show -json > state.json
    - >-
      sh ci/summary.sh "Unmanaged objects" .terraform/providers/*/kafka-layout/kafka/*/*/terraform-provider-kafka*
      export -list -managed state.json -exclude-regex '-(changelog|repartition)$'
      -exclude-regex '(?i)-subscription-(registration|response)(-[0-9]+)?-topic$'
  artifacts:
    when: always
    paths: [summary.txt]
    access: developer
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
