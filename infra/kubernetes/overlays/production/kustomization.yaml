# SPDX-License-Identifier: Apache-2.0
# Three zones, one controller and one broker in each, on fast disks, with TLS, logins, ACLs and two portals. Before the first
# apply: create the secrets with the certificates (docs/guides/kubernetes.md), put the id that 'myelin-controller new-id' prints
# into identity.env, and your registry, storage class and sizes below.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: myelin
resources:
  - namespace.yaml
  - ../../base
components:
  - ../../racks
  - ../../secure
  - ../../portal
images:
  - name: myelin
    newName: registry.example.org/myelin
    newTag: 0.7.0
configMapGenerator:
  - name: myelin-identity
    envs:
      - identity.env
  # Only the first start needs it.
  - name: myelin-controller-settings
    behavior: merge
    envs:
      - first-voters.env
patches:
  - target:
      kind: StatefulSet
    patch: |
      - op: replace
        path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable
        value: DoNotSchedule
      - op: add
        path: /spec/volumeClaimTemplates/0/spec/storageClassName
        value: fast
  - target:
      kind: StatefulSet
      name: myelin-broker
    patch: |
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 1Ti
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value:
          requests: {cpu: "4", memory: 8Gi}
          limits: {memory: 16Gi}
