# SPDX-License-Identifier: Apache-2.0
# Unlike the chart's, these portals take their settings from ConfigMaps, and leave HTTPS to an Ingress.
# They end the TLS of SQL themselves, with the certificate of myelin-portal-tls.
apiVersion: apps/v1
kind: Deployment
metadata: {name: myelin-portal}
spec:
  template:
    spec:
      containers:
        - name: portal
          env:
            - {name: MYELIN_LOG_DIRS, value: /var/lib/myelin/data}
            - {name: MYELIN_PORTAL_HOST, value: "::"}
          envFrom:
            - configMapRef: {name: myelin-kept-lake, optional: true}
            - configMapRef: {name: myelin-settings}
            - configMapRef: {name: myelin-portal-settings}
          ports: [{containerPort: 8080, name: http}]
          volumeMounts: [{name: lake, mountPath: /etc/myelin/lake, readOnly: true}]
      volumes: [{name: lake, secret: {secretName: myelin-lake, defaultMode: 0440, optional: true}}]
---
apiVersion: v1
kind: Service
metadata: {name: myelin-portal}
spec:
  ports: [{port: 8080, name: http, targetPort: http, appProtocol: null}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: myelin-portal}
spec:
  ingress: [{ports: [{port: http}, {port: sql}, {port: metrics}]}]
