{{- $connect := .Values.connect | default dict }}
{{- range $team, $entry := $connect.workers }}
{{- $own := merge (deepCopy $entry) (omit $connect "workers") }}
{{- $name := printf "%s-connect-%s" $.Release.Name $team }}
{{- /* Not the nodes' labels, to which the network policies open the controllers and the portal. */}}
{{- $labels := dict "app.kubernetes.io/name" "myelin-connect" "app.kubernetes.io/instance" $.Release.Name "app.kubernetes.io/component" $team }}
{{- $metadata := dict "name" $name "namespace" $.Release.Namespace "labels" $labels | toJson }}
{{- $confined := omit (include "myelin.container" $ | fromYaml) "image" | toYaml }}
---
# SPDX-License-Identifier: Apache-2.0
apiVersion: apps/v1
kind: Deployment
metadata: {{ $metadata }}
spec:
  # Two pods would both advertise the Service's name.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      labels: {{ merge (dict) $labels ($own.podLabels | default dict) | toJson }}
      {{- include "myelin.annotations" $own.podAnnotations | indent 6 }}
    spec:
      {{- include "myelin.pod" $ | nindent 6 }}
      {{- include "myelin.scheduling" $own | indent 6 }}
      automountServiceAccountToken: false
      {{- with $connect.debezium.connectors }}
      initContainers:
        - name: debezium
          image: {{ required "connect.debezium.image must name Debezium's image debezium/connect, with its registry and tag" $connect.debezium.image | quote }}
          {{- $confined | nindent 10 }}
          {{- include "myelin.toolResources" $ | nindent 10 }}
          command: [cp, -RLf, {{ range . }}/kafka/connect/debezium-connector-{{ . }}, {{ end }}/plugins]
          volumeMounts:
            - {name: plugins, mountPath: /plugins}
      {{- end }}
      containers:
        - name: worker
          image: {{ quote $own.image }}
          {{- $confined | nindent 10 }}
          resources: {{ toJson $own.resources }}
          # Helm runs the Job that fills the Secret only when all pods are ready, so this one has no readiness probe.
          command:
            - bash
            - -c
            - |
              rm -f /tmp/started
              until [ -e "$1/worker.properties" ]; do echo "waiting for the Secret {{ $name }}"; sleep 5; done
              cat "$1"/{worker.properties,rest.pem} >/tmp/started
              {{- $.Files.Get "files/connect-start" | replace "$" "$$" | nindent 14 }}
            - start
          args:
            - /etc/myelin/worker
            - /tmp/work
            - plugin.path=/plugins,/usr/share/java,/usr/share/confluent-hub-components
            {{- range $setting, $value := $own.settings }}
            - {{ printf "%s=%s" $setting (kindIs "string" $value | ternary $value (toJson $value)) | replace "$" "$$" | quote }}
            {{- end }}
          # Connect reads its files only once, so a new key or certificate restarts it.
          livenessProbe:
            exec:
              command: [bash, -c, '[[ ! -e /tmp/started || `cat /tmp/started` == "`cat /etc/myelin/worker/{worker.properties,rest.pem}`" ]]']
            timeoutSeconds: 5
          env:
            - {name: KAFKA_HEAP_OPTS, value: "-XX:MaxRAMPercentage=60"}
            {{- include "myelin.more" $own.env | nindent 12 }}
          ports:
            - {name: rest, containerPort: 8083}
          volumeMounts:
            - {name: worker, mountPath: /etc/myelin/worker, readOnly: true}
            - {name: plugins, mountPath: /plugins, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- include "myelin.more" $own.volumeMounts | nindent 12 }}
      volumes:
        - {name: worker, secret: {secretName: {{ $name }}, defaultMode: 0440, optional: true}}
        - {name: plugins, emptyDir: {sizeLimit: 2Gi}}
        - {name: tmp, emptyDir: {sizeLimit: 1Gi}}
        {{- include "myelin.more" $own.volumes | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata: {{ $metadata }}
spec:
  selector: {{ toJson $labels }}
  ports:
    - {name: rest, port: 8083, targetPort: rest, appProtocol: https}
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ $metadata }}
spec:
  podSelector:
    matchLabels: {{ toJson $labels }}
  policyTypes: [Ingress{{ if $own.egress }}, Egress{{ end }}]
  ingress:
    - ports: [{port: rest}]
      from:
        - podSelector:
            matchLabels: {{- include "myelin.selector" (list $ "portal") | nindent 14 }}
  {{- with $own.egress }}
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - ports: [{port: 9092}, {port: 8081}]
      to:
        - podSelector:
            matchLabels: {{- include "myelin.selector" (list $ "broker") | nindent 14 }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
