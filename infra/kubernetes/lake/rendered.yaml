# SPDX-License-Identifier: Apache-2.0
# Generated from the Helm chart by infra/kubernetes/render. Do not edit.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: myelin-lake
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: lake
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: metrics
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: myelin-lake
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: lake
---
apiVersion: v1
kind: Service
metadata:
  name: myelin-lake
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
spec:
  selector:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
  ports:
  - name: metrics
    port: 9644
    targetPort: metrics
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: myelin-lake
  labels:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: lake
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: myelin
      app.kubernetes.io/component: lake
  template:
    metadata:
      labels:
        app.kubernetes.io/component: lake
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
            app.kubernetes.io/component: lake
      automountServiceAccountToken: false
      containers:
      - name: lake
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
            memory: 1Gi
          requests:
            cpu: 250m
            memory: 512Mi
        command:
        - myelin-lake
        ports:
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
          secretName: myelin-lake-tls
          defaultMode: 288
