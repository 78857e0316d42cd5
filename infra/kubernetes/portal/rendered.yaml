# SPDX-License-Identifier: Apache-2.0
# Generated from the Helm chart by infra/kubernetes/render. Do not edit.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: myelin-portal
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: portal
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: portal
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: metrics
  - ports:
    - port: https
    - port: sql
    from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: myelin
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: myelin-portal
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: portal
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: portal
---
apiVersion: v1
kind: Service
metadata:
  name: myelin-portal
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: portal
spec:
  selector:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: portal
  ports:
  - name: https
    port: 8080
    targetPort: https
    appProtocol: https
  - name: sql
    port: 9432
    targetPort: sql
  - name: metrics
    port: 9644
    targetPort: metrics
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: myelin-portal
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: portal
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: portal
  template:
    metadata:
      labels:
        app.kubernetes.io/component: portal
        app.kubernetes.io/name: myelin
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: myelin
            app.kubernetes.io/component: portal
      automountServiceAccountToken: false
      containers:
      - name: portal
        image: myelin
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        startupProbe:
          httpGet:
            path: /healthz
            port: metrics
            scheme: HTTPS
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 450
        livenessProbe:
          httpGet:
            path: /healthz
            port: metrics
            scheme: HTTPS
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: /readyz
            port: metrics
            scheme: HTTPS
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 100m
            memory: 128Mi
        command:
        - myelin-portal
        ports:
        - name: https
          containerPort: 8080
        - name: sql
          containerPort: 9432
        - name: metrics
          containerPort: 9644
        volumeMounts:
        - name: data
          mountPath: /var/lib/myelin
        - name: tls
          mountPath: /etc/myelin/tls
          readOnly: true
      volumes:
      - name: data
        emptyDir:
          sizeLimit: 20Gi
      - name: tls
        secret:
          secretName: myelin-portal-tls
          defaultMode: 288
