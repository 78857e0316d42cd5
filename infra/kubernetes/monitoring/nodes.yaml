# SPDX-License-Identifier: Apache-2.0
# Every broker and controller, ready or not, and every portal and lake worker. The names of their services become those of
# the jobs, which the alerts look for. Prometheus logs in with the certificate in the secret myelin-prometheus-tls
# (docs/guides/kubernetes.md). Each role has an endpoint, because the certificates of the roles have no name in common.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: myelin
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: myelin
  endpoints:
    - port: metrics
      interval: 15s
      scheme: https
      tlsConfig:
        serverName: myelin-broker-0.myelin-broker
        ca: {secret: {name: myelin-prometheus-tls, key: ca.crt}}
        cert: {secret: {name: myelin-prometheus-tls, key: tls.crt}}
        keySecret: {name: myelin-prometheus-tls, key: tls.key}
      relabelings:
        - {action: keep, sourceLabels: [__meta_kubernetes_service_name], regex: myelin-broker}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {sourceLabels: [__meta_kubernetes_namespace], targetLabel: cluster}
    - port: metrics
      interval: 15s
      scheme: https
      tlsConfig:
        serverName: myelin-controller-0.myelin-controller
        ca: {secret: {name: myelin-prometheus-tls, key: ca.crt}}
        cert: {secret: {name: myelin-prometheus-tls, key: tls.crt}}
        keySecret: {name: myelin-prometheus-tls, key: tls.key}
      relabelings:
        - {action: keep, sourceLabels: [__meta_kubernetes_service_name], regex: myelin-controller}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {sourceLabels: [__meta_kubernetes_namespace], targetLabel: cluster}
    - port: metrics
      interval: 15s
      scheme: https
      tlsConfig:
        serverName: myelin-portal.myelin.svc
        ca: {secret: {name: myelin-prometheus-tls, key: ca.crt}}
        cert: {secret: {name: myelin-prometheus-tls, key: tls.crt}}
        keySecret: {name: myelin-prometheus-tls, key: tls.key}
      relabelings:
        - {action: keep, sourceLabels: [__meta_kubernetes_service_name], regex: myelin-portal|myelin-lake}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {sourceLabels: [__meta_kubernetes_namespace], targetLabel: cluster}
