# SPDX-License-Identifier: Apache-2.0
# An object store for the brokers (docs/operations/object-store.md). An overlay takes it as a component, after 'secure' if it
# has that, and then one of 'store-keys' and 'store-web-identity'. It puts the bucket into myelin-store-settings.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: myelin-store-settings
patches:
  - target:
      kind: StatefulSet
      name: myelin-broker
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/envFrom/-
        value: {configMapRef: {name: myelin-store-settings}}
  # Brokers reach other nodes, DNS and HTTPS: the store, its token service and identity providers. They do not reach the
  # machine's instance metadata. Add the port of a store that has another one.
  - target:
      kind: NetworkPolicy
      name: myelin-broker
    patch: |
      - op: add
        path: /spec/policyTypes/-
        value: Egress
      - op: add
        path: /spec/egress
        value:
          - to: [{podSelector: {matchLabels: {app.kubernetes.io/name: myelin}}}]
            ports: [{port: rpc}]
          - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 443}]
