# SPDX-License-Identifier: Apache-2.0
# Two portals for the teams that share the cluster; an overlay takes them as a component, after '../../secure', because
# applications log in. The secret myelin-portal-tls is like those of the brokers, with the role portal. Browsers come through an
# Ingress of yours, which speaks TLS and leads to the service myelin-portal; put its address below.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rendered.yaml
patches:
  - path: differences.yaml
labels:
  - pairs:
      app.kubernetes.io/name: myelin
# The images of an overlay below this one do not reach the portals, so they take the brokers'.
replacements:
  - source: {kind: StatefulSet, name: myelin-broker, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: Deployment, name: myelin-portal}
        fieldPaths: [spec.template.spec.containers.0.image]
configMapGenerator:
  - name: myelin-portal-settings
    literals:
      - MYELIN_PORTAL_ADDRESS=https://portal.example.org
      # Where SQL tools connect to port 9432. The certificate has to have this name.
      - MYELIN_PORTAL_SQL_ADVERTISED_HOST=myelin-portal.myelin.svc
      - MYELIN_PORTAL_CLUSTER=myelin-broker-0.myelin-broker:9190,myelin-broker-1.myelin-broker:9190,myelin-broker-2.myelin-broker:9190
