repos:
  - id: github.com/example/kafka
    workflow: kafka
    apply_requirements: [approved, mergeable]

workflows:
  kafka:
    plan:
      steps:
        - env:
            name: KAFKA_SASL_USERNAME
            value: terraform-plan
        - env:
            name: KAFKA_SASL_PASSWORD
            command: printenv KAFKA_PLAN_PASSWORD
        - env:
            name: KAFKA_FAIL_ON_RISKS
            value: data_loss,outage,lockout,key_order
        - init
        - plan
    apply:
      steps:
        - env:
            name: KAFKA_SASL_USERNAME
            value: terraform-apply
        - env:
            name: KAFKA_SASL_PASSWORD
            command: printenv KAFKA_APPLY_PASSWORD
        - apply
