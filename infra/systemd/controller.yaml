# SPDX-License-Identifier: Apache-2.0
# To /etc/myelin/controller.yaml on each machine with a controller, with its own node.id and host name.
node.id: 1
myelin.rpc.port: 9191
myelin.rpc.advertised.host: c1.example.org
# Every address of the machine, IPv4 and IPv6; better is the one of the network that nodes share. Not set, it listens at the
# address of the name above, which on Debian is one of 127.0.0.0/8 for the machine's own name.
myelin.rpc.host: "::"
# A broker on the same machine has 9644.
myelin.admin.port: 9645

# The same on all. The voters matter only at the first start of the cluster, which waits for all of them.
# A controller that is added later goes without that line.
controller.quorum.voters: 1@c1.example.org:9191,2@c2.example.org:9191,3@c3.example.org:9191
controller.quorum.bootstrap.servers: c1.example.org:9191,c2.example.org:9191,c3.example.org:9191

# With a certificate, the controller requires TLS on its RPC and admin ports, and enforces ACLs:
# 'myelin certs issue controller-1 --node controller --cluster production --host c1.example.org'.
ssl.keystore.location: /etc/myelin/controller-1.pem
ssl.truststore.location: /etc/myelin/ca.pem
myelin.ssl.crl.location: /etc/myelin/ca.crl
# The holder of the certificate from 'myelin certs issue admin' creates the first users and ACLs (docs/guides/security.md).
super.users: User:CN=admin
