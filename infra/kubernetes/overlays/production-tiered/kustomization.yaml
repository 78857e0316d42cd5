# SPDX-License-Identifier: Apache-2.0
# Production with an object store: kubectl apply -k infra/kubernetes/overlays/production-tiered
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: myelin
resources:
  - ../production
components:
  - ../../store
  - ../../store-keys
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: myelin-store-settings}
      data:
        MYELIN_STORE_URL: s3://example-bucket/production
        MYELIN_STORE_REGION: eu-central-1
        # For a server other than Amazon's: MYELIN_STORE_ENDPOINT: https://store.example.org
replacements:
  - source: {kind: ConfigMap, name: myelin-store-settings, fieldPath: data}
    targets:
      - {select: {kind: ConfigMap, name: myelin-kept-store}, fieldPaths: [data], options: {create: true}}
