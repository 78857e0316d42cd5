# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: ServiceAccount
metadata:
  name: myelin-broker
  labels:
    app.kubernetes.io/name: myelin
automountServiceAccountToken: false
