# SPDX-License-Identifier: Apache-2.0
# TLS between nodes, logins of clients, and ACLs; an overlay takes it as a component. The secrets myelin-broker-tls and
# myelin-controller-tls hold tls.crt, tls.key and ca.crt, as 'myelin certs' or cert-manager makes them
# (docs/guides/kubernetes.md). A secret that changes is noticed within minutes; nothing restarts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: myelin-settings
    behavior: merge
    envs: [security.env]
  # See ../base/kustomization.yaml.
  - name: myelin-kept-security
    options: {disableNameSuffixHash: true}
    envs: [security.env]
patches:
  # A pod waits for its certificate.
  - target: {kind: StatefulSet}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: any}
      spec: {template: {spec: {volumes: [{name: tls, secret: {optional: false}}]}}}
  - target: {kind: StatefulSet}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/startupProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS}
