# SPDX-License-Identifier: Apache-2.0
# To /etc/myelin/standalone.yaml, for clients on other machines. With an empty file, the node serves this machine only.
listeners: SASL_SSL://:9093
advertised.listeners: SASL_SSL://myelin.example.org:9093
# 'myelin certs issue myelin --node broker --cluster production --host myelin.example.org'.
ssl.keystore.location: /etc/myelin/myelin.pem
# The myelin tool administers the node from this machine, where it needs no login.
myelin.rpc.host: 127.0.0.1
