# SPDX-License-Identifier: Apache-2.0
{{- $role := list . "broker" }}
{{- $own := .Values.brokers }}
{{- $store := .Values.objectStore }}
{{- $externalSecret := and .Values.external.enabled .Values.external.tlsSecret }}
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "broker" }}
{{- $racks := .Values.placement.racksFromZones }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  annotations:
    myelin/issuer: {{ include "myelin.issuer" . }}
    myelin/volume-size: {{ quote $own.storage.size }}
    {{- with ($own.journal).size }}
    myelin/journal-size: {{ quote . }}
    {{- end }}
spec:
  serviceName: {{ .Release.Name }}-broker
  replicas: {{ $own.replicas }}
  # None of them waits for another to start.
  podManagementPolicy: Parallel
  # 'myelin kubernetes restart' replaces the pods. A rolling update would stop one while another is down.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{- include "myelin.selector" $role | nindent 6 }}
  template:
    metadata: {{- include "myelin.podMetadata" (list . "broker" $own $annotations (include "myelin.storeAnnotations" $store | fromYaml)) | nindent 6 }}
    spec:
      {{- include "myelin.pod" . | nindent 6 }}
      {{- include "myelin.apart" (append $role $own) | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-broker
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      {{- if $racks }}
      initContainers:
        {{- include "myelin.rackContainer" . | nindent 8 }}
      {{- end }}
      containers:
        - name: broker
          {{- include "myelin.container" . | nindent 10 }}
          {{- include "myelin.probes" "/syncz" | nindent 10 }}
          resources: {{ toJson $own.resources }}
          command:
            {{- if and .Values.external.enabled .Values.external.nodePort }}
            # Kubernetes cannot add the pod's index to a port.
            {{- $port := printf "$$((%d + POD_INDEX))" (add1 .Values.external.nodePort) }}
            - sh
            - -c
            - exec "$0" "$@" --set=advertised.listeners={{ include "myelin.bothListeners" (list . $port) }}
            {{- end }}
            - myelin-broker
            {{- if $racks }}
            - --config=/etc/myelin/rack/settings.yaml
            {{- end }}
          args: {{- include "myelin.arguments" (append $role $own) | indent 12 }}
          env:
            {{- include "myelin.identity" . | nindent 12 }}
            # For the tool, by kubectl exec. Without mountAdmin it has no certificate here, so it needs a login.
            - {name: MYELIN_CLUSTER, value: "$(POD_NAME).{{ include "myelin.domain" $role }}:9190"}
            {{- if $own.mountAdmin }}
            {{- include "myelin.adminEnv" . | nindent 12 }}
            {{- else }}
            - {name: MYELIN_CA, value: /etc/myelin/tls/ca.crt}
            {{- end }}
            {{- include "myelin.storeEnv" $store | indent 12 }}
            {{- include "myelin.more" $own.env | nindent 12 }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: registry, containerPort: 8081}
            - {name: rpc, containerPort: 9190}
            - {name: metrics, containerPort: 9644}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/myelin}
            {{- if ($own.journal).size }}
            - {name: journal, mountPath: /var/lib/myelin-journal}
            {{- end }}
            - {name: tls, mountPath: /etc/myelin/tls, readOnly: true}
            {{- if $own.mountAdmin }}
            {{- include "myelin.adminMounts" . | nindent 12 }}
            {{- end }}
            {{- if $racks }}
            - {name: rack, mountPath: /etc/myelin/rack, readOnly: true}
            {{- end }}
            {{- if $store.enabled }}
            - {name: snapshot, mountPath: /etc/myelin/snapshot, readOnly: true}
            {{- end }}
            {{- if (.Values.serviceAccountLogins).enabled }}
            - {name: kubernetes, mountPath: /etc/myelin/kubernetes, readOnly: true}
            {{- end }}
            {{- include "myelin.linkMount" . | indent 12 }}
            {{- include "myelin.storeMount" $store | indent 12 }}
            {{- if $externalSecret }}
            - {name: external-tls, mountPath: /etc/myelin/external, readOnly: true}
            {{- end }}
            {{- include "myelin.more" $own.volumeMounts | nindent 12 }}
      volumes:
        - {name: tls, secret: {secretName: {{ .Release.Name }}-broker-tls, defaultMode: 0440}}
        {{- if $own.mountAdmin }}
        {{- include "myelin.adminVolumes" (list . false) | nindent 8 }}
        {{- end }}
        {{- if $racks }}
        {{- include "myelin.rackVolumes" . | nindent 8 }}
        {{- end }}
        {{- if $store.enabled }}
        - {name: snapshot, secret: {secretName: {{ .Release.Name }}-snapshot-key, defaultMode: 0440}}
        {{- end }}
        {{- if (.Values.serviceAccountLogins).enabled }}
        - name: kubernetes
          projected:
            defaultMode: 0440
            sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt}}]
        {{- end }}
        {{- include "myelin.linkVolume" . | indent 8 }}
        {{- include "myelin.storeVolume" $store | indent 8 }}
        {{- with $externalSecret }}
        - {name: external-tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- include "myelin.more" $own.volumes | nindent 8 }}
  volumeClaimTemplates: {{- include "myelin.claim" $own | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  {{- include "myelin.annotations" $own.serviceAccountAnnotations | indent 2 }}
automountServiceAccountToken: false
