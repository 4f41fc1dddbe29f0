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
            value: outage,lockout
        - env:
            name: KAFKA_PROTECTED_PRINCIPALS
            value: User:terraform-apply
        - init
        # Only the built-in step plan selects the workspace by itself.
        - run: terraform$ATLANTIS_TERRAFORM_VERSION workspace select -no-color -or-create "$WORKSPACE"
        - run: sh /etc/atlantis/summary.sh Plan "terraform$ATLANTIS_TERRAFORM_VERSION" plan -input=false -json -out="$PLANFILE"
        - run: sh /etc/atlantis/summary.sh Changes "terraform$ATLANTIS_TERRAFORM_VERSION" show -no-color "$PLANFILE"
    apply:
      steps:
        - env:
            name: KAFKA_SASL_USERNAME
            value: terraform-apply
        - env:
            name: KAFKA_SASL_PASSWORD
            command: printenv KAFKA_APPLY_PASSWORD
        # The apply checks risks too. Both get KAFKA_ACCEPT_RISKS from the environment of the server.
        - env:
            name: KAFKA_FAIL_ON_RISKS
            value: outage,lockout
        - env:
            name: KAFKA_PROTECTED_PRINCIPALS
            value: User:terraform-apply
        - apply
