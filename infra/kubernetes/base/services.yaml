# SPDX-License-Identifier: Apache-2.0
# The names of the pods. They resolve before the pods are ready, because nodes need each other to become so.
apiVersion: v1
kind: Service
metadata:
  name: myelin-controller
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: controller
  ports:
    - name: rpc
      port: 9191
      targetPort: rpc
    - name: metrics
      port: 9644
      targetPort: metrics
---
apiVersion: v1
kind: Service
metadata:
  name: myelin-broker
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: broker
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: registry
      port: 8081
      targetPort: registry
    - name: rpc
      port: 9190
      targetPort: rpc
    - name: metrics
      port: 9644
      targetPort: metrics
---
# Where Kafka clients begin, and where serializers ask the schema registry: any broker that is ready.
apiVersion: v1
kind: Service
metadata:
  name: myelin
spec:
  selector:
    app.kubernetes.io/name: myelin
    app.kubernetes.io/component: broker
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: registry
      port: 8081
      targetPort: registry
