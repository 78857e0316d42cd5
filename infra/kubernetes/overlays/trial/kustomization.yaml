# SPDX-License-Identifier: Apache-2.0
# One controller and one broker, small, for a look: kubectl apply -k infra/kubernetes/overlays/trial
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: myelin-trial
resources:
  - namespace.yaml
  - ../../base
images:
  - name: myelin
    newName: myelin
    newTag: 0.7.0
replicas:
  - name: myelin-controller
    count: 1
  - name: myelin-broker
    count: 1
configMapGenerator:
  - name: myelin-identity
    literals:
      - cluster-id=trial
  - name: myelin-settings
    behavior: merge
    literals:
      - MYELIN_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=myelin-controller-0.myelin-controller:9191
  - name: myelin-controller-settings
    behavior: merge
    literals:
      - MYELIN_CONTROLLER_QUORUM_VOTERS=0@myelin-controller-0.myelin-controller:9191
patches:
  - target:
      kind: StatefulSet
    patch: |
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 2Gi
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value:
          requests: {cpu: 100m, memory: 128Mi}
          limits: {memory: 1Gi}
