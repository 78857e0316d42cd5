# SPDX-License-Identifier: Apache-2.0
# Generated from the Helm chart by infra/kubernetes/render. Do not edit.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: myelin-lake
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: myelin-zones
  labels:
    app.kubernetes.io/name: myelin
rules:
- apiGroups:
  - ''
  resources:
  - nodes
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: myelin-zones
  labels:
    app.kubernetes.io/name: myelin
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: myelin-zones
subjects:
- kind: ServiceAccount
  name: myelin-broker
- kind: ServiceAccount
  name: myelin-controller
- kind: ServiceAccount
  name: myelin-lake
