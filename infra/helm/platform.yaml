# SPDX-License-Identifier: Apache-2.0
# Values that a platform's policies ask for. check_platform.py looks for them in the rendered chart.
image: {digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
admins: [ann, bob]
brokers: {podLabels: {team: streams}, serviceAccountAnnotations: {owner: platform}}
controllers:
  podLabels: {team: streams}
  serviceAccountAnnotations: {owner: platform}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: streams, operator: Exists}]}]
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: rack, labelSelector: {matchLabels: {app.kubernetes.io/component: controller}}}
portal: {podLabels: {team: streams}, host: portal.example.org, ingress: {enabled: true}, sql: {host: sql.example.org}}
lake: {enabled: true, url: "s3://example-lake", podLabels: {team: streams}, serviceAccountAnnotations: {owner: platform}}
jobs:
  annotations: {owner: platform}
  serviceAccountAnnotations: {owner: platform}
  podLabels: {team: streams}
  podAnnotations: {linkerd.io/inject: disabled}
external: {enabled: true, domain: kafka.example.org, nodePort: 30100}
