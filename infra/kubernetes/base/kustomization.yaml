# SPDX-License-Identifier: Apache-2.0
# Three controllers and three brokers in one namespace. An overlay adds the image and the id of the cluster. Needs
# Kubernetes 1.28, which labels the pods of a StatefulSet with their number: it is their node.id.
#
# The pods also read the maps myelin-kept-… and the secrets of the components, if those exist. 'kubectl apply' deletes
# neither, so an overlay that lacks a component does not take TLS, the object store or the tables from a running cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rendered.yaml
  - restarts.yaml
patches:
  - path: differences.yaml
  # A StatefulSet that has had rolling updates keeps their options unless they are removed, and OnDelete allows none.
  - target: {kind: StatefulSet}
    patch: '[{"op": "add", "path": "/spec/updateStrategy/rollingUpdate", "value": null}]'
labels:
  - pairs:
      app.kubernetes.io/name: myelin
configMapGenerator:
  - name: myelin-defaults
    literals:
      - PROTOCOL=PLAINTEXT
  # Settings of all nodes, by the names of their environment variables. A change makes a new map, and so a rolling restart.
  - name: myelin-settings
    literals:
      - MYELIN_LOG_FORMAT=json
      - MYELIN_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=myelin-controller-0.myelin-controller:9191,myelin-controller-1.myelin-controller:9191,myelin-controller-2.myelin-controller:9191
  # Of the controllers only. An overlay names the first voters here.
  - name: myelin-controller-settings
