image:
  name: hashicorp/terraform:1.14
  entrypoint: [""]

variables:
  KAFKA_BOOTSTRAP_SERVERS: kafka-1.example.com:9093,kafka-2.example.com:9093
  KAFKA_CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_TLS_ENABLED: "true"
  KAFKA_SASL_MECHANISM: SCRAM-SHA-512

plan:
  stage: test
  variables:
    KAFKA_SASL_USERNAME: terraform-plan
    KAFKA_SASL_PASSWORD: $KAFKA_PLAN_PASSWORD
    KAFKA_FAIL_ON_RISKS: data_loss,outage,lockout,key_order
  script:
    - terraform init -input=false
    - terraform plan -input=false -out=kafka.tfplan
  artifacts:
    paths: [kafka.tfplan]
    access: developer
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
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual
