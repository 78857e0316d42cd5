# SPDX-License-Identifier: Apache-2.0
# Unlike the chart's, these nodes take their settings from ConfigMaps, and can run without TLS.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: myelin-controller}
spec:
  template:
    spec:
      serviceAccountName: myelin-controller
      initContainers:
        - name: format
          env:
            - {name: POD_INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: CLUSTER_ID, valueFrom: {configMapKeyRef: {name: myelin-identity, key: cluster-id}}}
      containers:
        - name: controller
          env:
            - {name: MYELIN_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: MYELIN_RPC_ADVERTISED_HOST, value: $(POD_NAME).myelin-controller}
            # The pod's name may not resolve yet when it starts.
            - {name: MYELIN_RPC_HOST, value: "::"}
            - {name: MYELIN_LOG_DIRS, value: /var/lib/myelin/data}
          envFrom:
            - configMapRef: {name: myelin-kept-security, optional: true}
            - configMapRef: {name: myelin-settings}
            - configMapRef: {name: myelin-controller-settings}
      volumes:
        - {name: tls, secret: {optional: true}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: myelin-broker}
spec:
  template:
    spec:
      serviceAccountName: myelin-broker
      containers:
        - name: broker
          env:
            - {name: MYELIN_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: MYELIN_ADVERTISED_LISTENERS, value: "$(PROTOCOL)://$(POD_NAME).myelin-broker.$(POD_NAMESPACE).svc:9092"}
            - {name: MYELIN_RPC_ADVERTISED_HOST, value: $(POD_NAME).myelin-broker}
            - {name: MYELIN_LOG_DIRS, value: /var/lib/myelin/data}
            # For the tool, by kubectl exec.
            - {name: MYELIN_CLUSTER, value: "$(POD_NAME).myelin-broker:9190"}
          envFrom:
            - configMapRef: {name: myelin-defaults}
            - configMapRef: {name: myelin-kept-security, optional: true}
            - configMapRef: {name: myelin-kept-store, optional: true}
            - configMapRef: {name: myelin-settings}
          volumeMounts:
            - {name: store, mountPath: /etc/myelin/store, readOnly: true}
      volumes:
        - {name: tls, secret: {optional: true}}
        - name: store
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: myelin-store, optional: true}
              - serviceAccountToken: {path: token, audience: sts.amazonaws.com, expirationSeconds: 3600}
---
# There are no hooks here, so the administrator's pod restarts the nodes whose template has changed.
apiVersion: apps/v1
kind: Deployment
metadata: {name: myelin-admin}
spec:
  strategy: {type: Recreate}
  template:
    spec:
      serviceAccountName: myelin-admin
      automountServiceAccountToken: true
      containers:
        - name: tool
          command: [sh, -c, "while true; do myelin kubernetes restart myelin; sleep 30; done"]
          env:
            - name: MYELIN_CLUSTER
              value: myelin-broker-0.myelin-broker:9190,myelin-broker-1.myelin-broker:9190,myelin-broker-2.myelin-broker:9190
            - {name: XDG_CONFIG_HOME, value: /tmp}
          envFrom:
            - configMapRef: {name: myelin-kept-security, optional: true}
            - configMapRef: {name: myelin-settings}
          volumeMounts:
            # For MYELIN_CA.
            - {name: admin, mountPath: /etc/myelin/tls, readOnly: true}
      volumes:
        - {name: admin, secret: {optional: true}}
---
# Without TLS the RPC port asks for no login, so only the cluster's own pods reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: myelin-broker}
spec:
  ingress:
    - from: [{podSelector: {matchLabels: {app.kubernetes.io/name: myelin}}}]
      ports: [{port: rpc}]
    - ports: [{port: kafka}, {port: registry}, {port: metrics}]
---
apiVersion: v1
kind: Service
metadata: {name: myelin}
spec:
  ports: [{port: 9190, $patch: delete}]
---
apiVersion: v1
kind: Service
metadata: {name: myelin-broker}
spec:
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: registry, port: 8081, targetPort: registry}
