# SPDX-License-Identifier: Apache-2.0
# Production with Iceberg tables and SQL: kubectl apply -k infra/kubernetes/overlays/production-lake
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: myelin
resources:
  # With tiered topics too: ../production-tiered
  - ../production
components:
  - ../../lake
  - ../../lake-racks
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: myelin-lake-settings}
      data:
        MYELIN_LAKE_URL: s3://example-lake/production
        MYELIN_STORE_REGION: eu-central-1
replacements:
  - source: {kind: ConfigMap, name: myelin-lake-settings, fieldPath: data}
    targets:
      - {select: {kind: ConfigMap, name: myelin-kept-lake}, fieldPaths: [data], options: {create: true}}
