# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: myelin
description: A Kafka-compatible streaming platform with a self-service portal, secured with TLS, logins and ACLs
type: application
version: 0.7.0
appVersion: 0.7.0
# From 1.28 on, the pods of a StatefulSet have their ordinal as a label. It is their node.id.
kubeVersion: ">=1.28.0-0"
keywords: [kafka, streaming]
