# SPDX-License-Identifier: Apache-2.0
# Only nodes talk RPC with nodes. The ops tool runs inside a pod: kubectl exec myelin-broker-0 -- myelin cluster info
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: myelin-controller
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: controller
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: myelin
      ports:
        - port: rpc
    - ports:
        - port: metrics
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: myelin-broker
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: broker
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: myelin
      ports:
        - port: rpc
    - ports:
        - port: kafka
        - port: registry
        - port: metrics
