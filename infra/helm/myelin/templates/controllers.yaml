# SPDX-License-Identifier: Apache-2.0
{{- $role := list . "controller" }}
{{- $own := .Values.controllers }}
{{- $racks := .Values.placement.racksFromZones }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  annotations:
    myelin/issuer: {{ include "myelin.issuer" . }}
    myelin/volume-size: {{ quote $own.storage.size }}
spec:
  serviceName: {{ .Release.Name }}-controller
  replicas: {{ $own.replicas }}
  # A majority has to run before any of them is ready.
  podManagementPolicy: Parallel
  # 'myelin kubernetes restart' replaces the pods. A rolling update would stop one while another is down.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{- include "myelin.selector" $role | nindent 6 }}
  template:
    metadata: {{- include "myelin.podMetadata" (append $role $own) | nindent 6 }}
    spec:
      {{- include "myelin.pod" . | nindent 6 }}
      {{- include "myelin.apart" (append $role $own) | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-controller
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      initContainers:
        # A folder that is this controller's already is left as it is, and one that is another's is refused.
        - name: format
          {{- include "myelin.container" . | nindent 10 }}
          {{- include "myelin.toolResources" . | nindent 10 }}
          command: [myelin-controller, format, --cluster-id=$(CLUSTER_ID), --node-id=$(POD_INDEX), --data=/var/lib/myelin/data]
          env:
            {{- include "myelin.identity" . | nindent 12 }}
            - name: CLUSTER_ID
              valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-identity, key: cluster-id}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/myelin}
        {{- if $racks }}
        {{- include "myelin.rackContainer" . | nindent 8 }}
        {{- end }}
      containers:
        - name: controller
          {{- include "myelin.container" . | nindent 10 }}
          {{- include "myelin.probes" "/syncz" | nindent 10 }}
          resources: {{ toJson $own.resources }}
          command: [myelin-controller{{ if $racks }}, --config=/etc/myelin/rack/settings.yaml{{ end }}]
          args: {{- include "myelin.arguments" (append $role $own) | indent 12 }}
          env:
            {{- include "myelin.identity" . | nindent 12 }}
            # The key exists only until the quorum has formed.
            - name: MYELIN_CONTROLLER_QUORUM_VOTERS
              valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-identity, key: voters, optional: true}}
            {{- include "myelin.more" $own.env | nindent 12 }}
          ports:
            - {name: rpc, containerPort: 9191}
            - {name: metrics, containerPort: 9644}
          volumeMounts:
            - {name: data, mountPath: /var/lib/myelin}
            - {name: tls, mountPath: /etc/myelin/tls, readOnly: true}
            {{- if $racks }}
            - {name: rack, mountPath: /etc/myelin/rack, readOnly: true}
            {{- end }}
            {{- include "myelin.more" $own.volumeMounts | nindent 12 }}
      volumes:
        - {name: tls, secret: {secretName: {{ .Release.Name }}-controller-tls, defaultMode: 0440}}
        {{- if $racks }}
        {{- include "myelin.rackVolumes" . | nindent 8 }}
        {{- end }}
        {{- include "myelin.more" $own.volumes | nindent 8 }}
  volumeClaimTemplates: {{- include "myelin.claim" $own | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  {{- include "myelin.annotations" $own.serviceAccountAnnotations | indent 2 }}
automountServiceAccountToken: false
