# SPDX-License-Identifier: Apache-2.0
# Generated from the Helm chart by infra/kubernetes/render. Do not edit.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: myelin-lake
spec:
  template:
    spec:
      initContainers:
      - name: rack
        image: myelin
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        resources:
          requests:
            cpu: 50m
            memory: 64Mi
          limits:
            memory: 256Mi
        command:
        - sh
        - -ec
        - 'zone=$(myelin kubernetes zone "$NODE_NAME")

          echo "broker.rack: ''$zone''" >/etc/myelin/rack/settings.yaml

          '
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        volumeMounts:
        - name: rack
          mountPath: /etc/myelin/rack
        - name: account
          mountPath: /var/run/secrets/kubernetes.io/serviceaccount
          readOnly: true
      containers:
      - name: lake
        args:
        - --config=/etc/myelin/rack/settings.yaml
        volumeMounts:
        - name: rack
          mountPath: /etc/myelin/rack
          readOnly: true
      volumes:
      - name: rack
        emptyDir:
          sizeLimit: 1Mi
      - name: account
        projected:
          defaultMode: 288
          sources:
          - serviceAccountToken:
              path: token
              expirationSeconds: 600
          - configMap:
              name: kube-root-ca.crt
          - downwardAPI:
              items:
              - path: namespace
                fieldRef:
                  fieldPath: metadata.namespace
