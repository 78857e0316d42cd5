# SPDX-License-Identifier: Apache-2.0
# To /etc/myelin/broker-1.yaml, one file for each broker: the unit is myelin-broker@1. 'myelin config explain KEY' tells
# what a setting means; docs/reference/generated/settings.md lists all.
node.id: 1
broker.rack: zone-a

# Where clients reach this broker, and where the other nodes and the myelin tool do.
listeners: SASL_SSL://:9093
advertised.listeners: SASL_SSL://b1.example.org:9093
myelin.rpc.advertised.host: b1.example.org

# The controllers of the cluster, all of them; one has to answer.
controller.quorum.bootstrap.servers: c1.example.org:9191,c2.example.org:9191,c3.example.org:9191

# The object store of tiered topics, the same for all brokers (docs/guides/tiered-storage.md).
# myelin.store.url: s3://example-bucket/production

# With a certificate, the broker requires TLS on its RPC and admin ports, and enforces ACLs:
# 'myelin certs issue broker-1 --node broker --cluster production --host b1.example.org'.
ssl.keystore.location: /etc/myelin/broker-1.pem
ssl.truststore.location: /etc/myelin/ca.pem
myelin.ssl.crl.location: /etc/myelin/ca.crl
# The holder of the certificate from 'myelin certs issue admin' creates the first users and ACLs (docs/guides/security.md).
super.users: User:CN=admin
