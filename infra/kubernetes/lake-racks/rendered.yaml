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
