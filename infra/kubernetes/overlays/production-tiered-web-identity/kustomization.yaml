# SPDX-License-Identifier: Apache-2.0
# Production with an object store: kubectl apply -k infra/kubernetes/overlays/production-tiered-web-identity
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: myelin
resources:
  - ../production
components:
  - ../../store
  - ../../store-web-identity
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: myelin-store-settings}
      data:
        MYELIN_STORE_URL: s3://example-bucket/production
        MYELIN_STORE_REGION: eu-central-1
        AWS_ROLE_ARN: arn:aws:iam::111122223333:role/myelin-broker
replacements:
  - source: {kind: ConfigMap, name: myelin-store-settings, fieldPath: data}
    targets:
      - {select: {kind: ConfigMap, name: myelin-kept-store}, fieldPaths: [data], options: {create: true}}
