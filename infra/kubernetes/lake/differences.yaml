# SPDX-License-Identifier: Apache-2.0
# Unlike the chart's, these workers take their settings from ConfigMaps, and show the portals' certificate.
apiVersion: apps/v1
kind: Deployment
metadata: {name: myelin-lake}
spec:
  template:
    spec:
      containers:
        - name: lake
          env:
            - {name: MYELIN_LOG_DIRS, value: /var/lib/myelin/data}
            - {name: MYELIN_PORTAL_HOST, value: "::"}
          envFrom:
            - configMapRef: {name: myelin-settings}
            - configMapRef: {name: myelin-portal-settings}
            - configMapRef: {name: myelin-lake-settings}
          volumeMounts: [{name: lake, mountPath: /etc/myelin/lake, readOnly: true}]
      volumes:
        - {name: tls, secret: {secretName: myelin-portal-tls}}
        - {name: lake, secret: {secretName: myelin-lake, defaultMode: 0440}}
