{{- if (.Values.lake).enabled }}
# SPDX-License-Identifier: Apache-2.0
# A worker's folder has only an index and scratch files. It must reach what the portals reach, so it also gets their
# settings, variables and volumes.
{{- $role := list . "lake" }}
{{- $own := .Values.lake }}
{{- $racks := .Values.placement.racksFromZones }}
{{- $both := list .Values.portal $own }}
{{- $settings := mergeOverwrite dict (.Values.portal.settings | default dict) ($own.settings | default dict) }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
spec:
  replicas: {{ $own.replicas }}
  selector:
    matchLabels: {{- include "myelin.selector" $role | nindent 6 }}
  template:
    metadata: {{- include "myelin.podMetadata" (list . "lake" $own (include "myelin.storeAnnotations" $own | fromYaml)) | nindent 6 }}
    spec:
      {{- include "myelin.pod" . | nindent 6 }}
      {{- include "myelin.scheduling" $own | indent 6 }}
      {{- include "myelin.spread" $role | nindent 6 }}
      {{- include "myelin.lakeAccount" . | indent 6 }}
      automountServiceAccountToken: false
      {{- if $racks }}
      initContainers:
        {{- include "myelin.rackContainer" . | nindent 8 }}
      {{- end }}
      containers:
        - name: lake
          {{- include "myelin.container" . | nindent 10 }}
          {{- include "myelin.probes" "/readyz" | nindent 10 }}
          resources: {{ toJson $own.resources }}
          command: [myelin-lake{{ if $racks }}, --config=/etc/myelin/rack/settings.yaml{{ end }}]
          args: {{- include "myelin.arguments" (append $role (dict "settings" $settings)) | indent 12 }}
          env:
            - {name: MYELIN_CA, value: /etc/myelin/tls/ca.crt}
            {{- include "myelin.storeEnv" $own | indent 12 }}
            {{- range $both }}{{ include "myelin.more" .env | nindent 12 }}{{ end }}
          ports:
            - {name: metrics, containerPort: 9644}
          volumeMounts:
            - {name: data, mountPath: /var/lib/myelin}
            - {name: tls, mountPath: /etc/myelin/tls, readOnly: true}
            {{- if $racks }}
            - {name: rack, mountPath: /etc/myelin/rack, readOnly: true}
            {{- end }}
            {{- include "myelin.storeMount" $own | indent 12 }}
            {{- range $both }}{{ include "myelin.more" .volumeMounts | nindent 12 }}{{ end }}
      volumes:
        {{- include "myelin.scratch" $own | nindent 8 }}
        - {name: tls, secret: {secretName: {{ .Release.Name }}-lake-tls, defaultMode: 0440}}
        {{- if $racks }}
        {{- include "myelin.rackVolumes" . | nindent 8 }}
        {{- end }}
        {{- include "myelin.storeVolume" $own | indent 8 }}
        {{- range $both }}{{ include "myelin.more" .volumes | nindent 8 }}{{ end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
spec:
  selector: {{- include "myelin.selector" $role | nindent 4 }}
  ports:
    - {name: metrics, port: 9644, targetPort: metrics}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  {{- include "myelin.annotations" $own.serviceAccountAnnotations | indent 2 }}
automountServiceAccountToken: false
{{- end }}
