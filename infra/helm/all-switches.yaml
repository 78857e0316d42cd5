# SPDX-License-Identifier: Apache-2.0
# Values that infra/helm/verify renders: the other side of every switch.
image: {pullSecrets: [registry]}
admins: [ann]
brokers:
  mountAdmin: true
  replicas: 6
  storage: {size: 1Ti, storageClass: fast}
  journal: {size: 8Gi, storageClass: fast}
  settings: {log.segment.bytes: 1073741824, ssl.principal.mapping.rules: "RULE:^CN=(.*),OU=apps$/$1/,DEFAULT"}
  env: [{name: SSL_CERT_FILE, value: /etc/company/ca.pem}]
  volumes: [{name: company, configMap: {name: company-ca}}]
  volumeMounts: [{name: company, mountPath: /etc/company}]
  podAnnotations: {team: platform}
controllers:
  replicas: 5
  nodeSelector: {pool: streams}
  tolerations: [{key: streams, operator: Exists}]
  priorityClassName: high
portal:
  host: portal.example.org
  sql: {host: sql.example.org, annotations: {owner: platform}, sourceRanges: [192.0.2.0/24]}
  settings: {myelin.portal.environment: live, myelin.lake.vending.role.arn: "arn:aws:iam::123456789012:role/readers"}
  ingress: {enabled: true, className: inside, tlsSecret: portal-web}
settings: {myelin.region: eu-central-1}
superUsers: ["Role:platform"]
placement: {racksFromZones: false, strictZones: true, rackSubnets: {a: [10.0.0.0/20, "fd00:a::/64"], b: [10.0.16.0/20]}}
networkPolicy:
  clients: [{namespaceSelector: {matchLabels: {kafka: client}}}]
tls:
  certManager: {enabled: true}
monitoring: {enabled: true, labels: {release: prometheus}}
objectStore:
  enabled: true
  url: s3://example-bucket/production
  roleArn: arn:aws:iam::111122223333:role/myelin-broker
  encryption: aws:kms
  kmsKeyId: alias/myelin
lake:
  enabled: true
  url: s3://example-lake/production
  credentialsSecret: myelin-lake
  settings: {myelin.lake.catalog.type: rest, myelin.lake.catalog.url: https://catalog.example.org}
  env: [{name: MYELIN_LAKE_CATALOG_TOKEN, valueFrom: {secretKeyRef: {name: catalog, key: token}}}]
external: {enabled: true, domain: kafka.example.org, tlsSecret: kafka-public, sourceRanges: [192.0.2.0/24]}
httpIngress: {enabled: true, host: hooks.example.org, className: outside, tlsSecret: hooks-web, annotations: {team: platform}}
serviceAccountLogins: {enabled: true}
oidc:
  enabled: true
  issuer: https://login.example.org
  clientId: myelin
  clientSecretName: myelin-oidc
  adminGroups: [platform-team]
  jwksUrl: https://login.example.org/keys
  audience: kafka
restore: true
bootstrapName: events.example.org
standby: {of: "myelin.east.example.org:9094"}
