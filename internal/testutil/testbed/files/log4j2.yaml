# SPDX-License-Identifier: MPL-2.0
# Everything a server says goes to its standard output, which the test bed keeps as server.log.
Configuration:
  status: error
  Appenders:
    Console:
      name: STDOUT
      PatternLayout:
        pattern: "[%d] %p %m (%c)%n"
  Loggers:
    Logger:
      # It prints all configs of a broker whenever one of them changes.
      - name: org.apache.kafka.common.config.AbstractConfig
        level: WARN
    Root:
      level: INFO
      AppenderRef:
        - ref: STDOUT
