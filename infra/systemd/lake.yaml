# SPDX-License-Identifier: Apache-2.0
# To /etc/myelin/lake.yaml on each machine with a lake worker. docs/guides/lake-workers.md tells more.
# These two, and any myelin.portal.environment… and myelin.store… settings, are the same as in portal.yaml.
myelin.portal.cluster: b1.example.org:9190,b2.example.org:9190,b3.example.org:9190
myelin.lake.url: s3://example-lake/production
# To have the tables in AWS Glue too (docs/guides/tables.md):
# myelin.lake.catalog.type: glue

# The zone of this machine. The worker reads from the replicas there.
broker.rack: zone-a

# The admin port listens on every address of the machine. A portal on the same machine has 9646.
myelin.portal.host: "::"
myelin.admin.port: 9647

# To the cluster it is a portal: 'myelin certs issue lake-1 --node portal --cluster production --host l1.example.org'.
ssl.keystore.location: /etc/myelin/lake.pem
ssl.truststore.location: /etc/myelin/ca.pem
myelin.ssl.crl.location: /etc/myelin/ca.crl
