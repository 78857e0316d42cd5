# SPDX-License-Identifier: Apache-2.0
# The manual of these values is docs/guides/kubernetes.md. TLS, logins and ACLs have no switch.

image:
  # Required: where you have copied the image of the release.
  repository: ""
  # Empty: the chart's appVersion.
  tag: ""
  # sha256:… pins the image, whatever the tag points at.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# The people who administer the cluster. NAME gets the super user CN=admin-NAME, and runs the tool in the pod
# RELEASE-admin-NAME-0. A change restarts the nodes.
admins: []

brokers:
  replicas: 3
  # An empty storageClass is the cluster's default.
  storage: {size: 100Gi, storageClass: ""}
  # A size gives the journals a volume of their own: 350Mi for each core, at least 2Gi. Choose this at the first install.
  journal: {size: "", storageClass: ""}
  # Shards and buffers follow the limits, not the requests.
  resources:
    requests: {cpu: "1", memory: 1Gi}
    limits: {memory: 4Gi}
  # Gives the tool in these pods CN=admin and the portal's first password. The audit log then names no person.
  mountAdmin: false
  serviceAccountAnnotations: {}
  # All roles take these. Settings have the names of docs/reference/generated/settings.md.
  settings: {}
  env: []
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  # It adds to the rule of placement.onePerNode.
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

controllers:
  # 1, 3 or 5. It cannot be changed later.
  replicas: 3
  storage: {size: 10Gi, storageClass: ""}
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}
  serviceAccountAnnotations: {}

portal:
  # 0: no portal.
  replicas: 2
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    # It includes myelin.sql.concurrency queries of myelin.sql.memory.bytes each.
    limits: {memory: 2Gi}
  # Kubernetes replaces a pod whose folder outgrows this.
  scratchSize: 20Gi
  # Email address of the platform administrator. Without OIDC, the first start creates this account.
  admin: admin@myelin.invalid
  # Tenants and topics that this account creates at the first start, as in a file for 'myelin apply'.
  declared: {}
  # The name by which browsers reach the portal.
  host: ""
  # The Ingress must speak HTTPS to the portal. Most ingress controllers need an annotation for that.
  # Without a tlsSecret it gets a certificate of its own from the cluster's CA.
  ingress: {enabled: false, className: "", tlsSecret: "", annotations: {}}
  # SQL tools inside Kubernetes connect to port 9432 of the portal's Service, with TLS.
  sql:
    # The name of a load balancer for SQL tools outside Kubernetes. Empty: there is none.
    host: ""
    annotations: {}
    # Address ranges that may connect to the load balancer. Empty: all.
    sourceRanges: []

# The chart's Jobs. They run on the nodes that controllers may use.
jobs:
  annotations: {}
  serviceAccountAnnotations: {}
  # The pods of admins get these two as well.
  podLabels: {}
  podAnnotations: {}

# Settings of all nodes.
settings: {}
# Principals that may do everything, besides admins and the Jobs' User:CN=admin.
superUsers: []

placement:
  # The rack of a broker, controller or lake worker is its node's zone. This needs a ClusterRole that may read nodes.
  racksFromZones: true
  # The clients' subnets in each zone, such as {eu-west-1a: [10.0.0.0/20]}. Consumers there read in their own zone.
  rackSubnets: {}
  # Brokers, and controllers, stay pending rather than crowd one zone. Every node then needs a zone.
  # auto: true for a new cluster if Helm finds nodes in several zones. A running cluster keeps its rule.
  # Set it yourself with Argo CD, with 'helm template', or without racksFromZones: Helm sees no nodes then.
  strictZones: auto
  # Two brokers, or two controllers, never share a node. Switch this off only for a trial.
  onePerNode: true

# Any user id works. On OpenShift the three ids are left out, so that it assigns the project's own.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the brokers. Empty: all, because every client has to log in.
  clients: []
  # Peers that may reach the portal and its SQL port. Empty: none, or all if it has an Ingress.
  portalClients: []

clusterDomain: cluster.local

upgrade:
  # Jobs run each role with --check before a pod stops. Switch this off if settings name files that only the role's own
  # pods can get, such as those that a webhook injects.
  checkSettings: true
  # How long to wait for each controller or broker to be in sync again, before the upgrade fails.
  podTimeout: 30m

# Brings a cluster that has no volume left back from objectStore, with its Secrets. It acts once each time it is turned on.
restore: false

# A DNS name of yours for clients, which you can point at this cluster or at its standby. Both have the same.
bootstrapName: ""
standby:
  # Makes this cluster the standby of the primary at these Kafka addresses: HOST:PORT,HOST:PORT.
  of: ""

tls:
  # Lifetime of the certificates. They are renewed without a restart.
  days: 365
  # Choose this before the first start. Without an issuerRef, the chart has cert-manager create a CA.
  certManager: {enabled: false, issuerRef: {}}

# For the Prometheus Operator.
monitoring:
  enabled: false
  interval: 15s
  # Labels by which your Prometheus selects ServiceMonitors and rules.
  labels: {}
  # The alerts cover all clusters that a Prometheus scrapes, so one release with them is enough.
  alerts: true
  # A ConfigMap for the dashboard sidecar of Grafana.
  dashboard: true

objectStore:
  enabled: false
  # s3://BUCKET/PREFIX, or file:///FOLDER on a shared volume of brokers.volumes.
  url: ""
  region: ""
  # For a server other than Amazon's.
  endpoint: ""
  # At most one of these: a Secret whose key 'credentials' is like ~/.aws/credentials, a role for web identity, or
  # EKS Pod Identity, for which you associate a role with the service account RELEASE-broker.
  credentialsSecret: ""
  roleArn: ""
  podIdentity: false
  # AES256, aws:kms or aws:kms:dsse. Empty: aws:kms if there is a key, and else the bucket's default.
  encryption: ""
  kmsKeyId: ""

# Iceberg tables and SQL (docs/guides/lake-workers.md). The workers also get the portal's settings, env and volumes.
lake:
  enabled: false
  replicas: 2
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}
  scratchSize: 20Gi
  serviceAccountAnnotations: {}
  # s3://BUCKET/PREFIX apart from objectStore.url, or file:///FOLDER on a shared volume of portal.volumes.
  url: ""
  # As in objectStore, for the workers and the portals. Their service account is RELEASE-lake.
  region: ""
  endpoint: ""
  credentialsSecret: ""
  roleArn: ""
  podIdentity: false
  encryption: ""
  kmsKeyId: ""

# Kafka Connect workers (docs/guides/connectors.md).
connect:
  # One entry for each team, such as {shop: {region: eu}}. The team has to exist.
  workers: {}
  # It has Connect and the converters for Avro, Protobuf and JSON Schema. An entry can replace these two.
  image: confluentinc/cp-kafka-connect:8.2.0
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 2Gi}
  debezium:
    # Required for workers: Debezium's image debezium/connect, with its registry and tag.
    image: ""
    # The plug-ins that workers take from it.
    connectors: [postgres, mysql, mongodb, jdbc]
  # A Secret whose key 'token' is a platform administrator's. Empty: the Job signs in with portal.admin's first password.
  tokenSecret: ""

# Lets programs outside Kubernetes write and read topics over HTTP. The Ingress must speak HTTPS to the brokers.
httpIngress: {enabled: false, host: "", className: "", tlsSecret: "", annotations: {}}

# A load balancer for each broker, and one to bootstrap from.
external:
  enabled: false
  # Clients reach broker N at RELEASE-broker-N.DOMAIN, and bootstrap from RELEASE.DOMAIN.
  domain: ""
  port: 9094
  # Other than 0: node ports in place of load balancers. This one is to bootstrap from, and broker N has it + 1 + N.
  nodePort: 0
  # A Secret of the type kubernetes.io/tls for *.DOMAIN. Empty: the brokers' own certificate, from the cluster's CA.
  tlsSecret: ""
  annotations: {}
  # Address ranges that may connect. Empty: all.
  sourceRanges: []

# Pods log in with the tokens of their service accounts, as the issuer k8s (docs/guides/identities.md).
serviceAccountLogins:
  enabled: false
  # What this prints as issuer: kubectl get --raw /.well-known/openid-configuration
  issuer: https://kubernetes.default.svc.cluster.local
  audience: myelin

oidc:
  enabled: false
  issuer: ""
  # Single sign-on at the portal. The Secret has the key 'client-secret'.
  clientId: ""
  clientSecretName: ""
  adminGroups: []
  # With these two, brokers accept the provider's tokens (OAUTHBEARER).
  jwksUrl: ""
  audience: ""
