# SPDX-License-Identifier: Apache-2.0
# Gives each lake worker the zone of its node as broker.rack. An overlay takes it as a component, after 'racks' and 'lake'.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: rendered-patch.yaml
  # As in the chart, portals share the account, because a cloud may tie the right to the bucket to it.
  - target: {kind: Deployment, name: myelin-(lake|portal)}
    patch: |
      - {op: add, path: /spec/template/spec/serviceAccountName, value: myelin-lake}
replacements:
  - source: {kind: StatefulSet, name: myelin-broker, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: Deployment, name: myelin-lake}
        fieldPaths: [spec.template.spec.initContainers.0.image]
