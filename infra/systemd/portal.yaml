# SPDX-License-Identifier: Apache-2.0
# To /etc/myelin/portal.yaml on each machine with a portal; all are alike. docs/guides/portal.md tells more.
myelin.portal.cluster: b1.example.org:9190,b2.example.org:9190,b3.example.org:9190
# Every address of the machine, and what browsers are told. Behind a proxy, that is the address of the proxy.
myelin.portal.host: "::"
myelin.portal.port: 8080
myelin.portal.address: https://portal.example.org:8080
# For SQL tools, with TLS. Behind a proxy that passes only HTTP, also name the host that they reach.
myelin.portal.sql.port: 9432
# myelin.portal.sql.advertised.host: sql.example.org
# A broker on the same machine has 9644.
myelin.admin.port: 9646

# The Iceberg tables, as in lake.yaml (docs/guides/lake-workers.md).
# myelin.lake.url: s3://example-lake/production
# myelin.lake.vending.role.arn: arn:aws:iam::123456789012:role/myelin-lake-readers

# Who it is to the cluster: 'myelin certs issue portal-1 --node portal --cluster production --host portal.example.org'.
ssl.keystore.location: /etc/myelin/portal.pem
ssl.truststore.location: /etc/myelin/ca.pem
myelin.ssl.crl.location: /etc/myelin/ca.crl
# Who it is to browsers and SQL tools. Not needed behind a proxy that speaks TLS: SQL tools then get the certificate above.
myelin.portal.ssl.keystore.location: /etc/myelin/portal-web.pem
