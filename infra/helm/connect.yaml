# SPDX-License-Identifier: Apache-2.0
# Values that check_connect.py expects.
networkPolicy:
  clients: [{podSelector: {matchLabels: {kafka: client}}}]
connect:
  debezium: {image: example.org/debezium/connect:3.6}
  tokenSecret: platform-token
  workers:
    shop: {}
    risk:
      region: eu
      image: example.org/connect:1
      settings: {offset.flush.interval.ms: 1000000}
      env: [{name: SECRET_DB, valueFrom: {secretKeyRef: {name: risk-db, key: password}}}]
      egress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}]
      podAnnotations: {team: risk}
      nodeSelector: {pool: teams}
