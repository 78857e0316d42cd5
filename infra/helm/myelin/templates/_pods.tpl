{{/* SPDX-License-Identifier: Apache-2.0 */}}
{{/* The parts that pods have in common. */}}

{{/* Takes the root, a role, the values of that role, and any number of maps with the chart's own annotations. */}}
{{- define "myelin.podMetadata" -}}
{{- $own := index . 2 | default dict }}
{{- $annotations := dict }}
{{- range append (slice . 3) $own.podAnnotations }}{{ $annotations = merge $annotations (. | default dict) }}{{ end -}}
labels: {{- merge (include "myelin.selector" (slice . 0 2) | fromYaml) ($own.podLabels | default dict) | toYaml | nindent 2 }}
{{- include "myelin.annotations" $annotations }}
{{- end }}

{{- define "myelin.pod" -}}
{{- $context := .Values.podSecurityContext }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end -}}
# Kubernetes would describe every Service in MYELIN_… variables, which a node would take for settings.
enableServiceLinks: false
securityContext: {{- toYaml $context | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "myelin.container" -}}
{{- $repository := required "image.repository must name the registry to which you have copied the image" .Values.image.repository -}}
{{- $tag := .Values.image.tag | default .Chart.AppVersion | replace "+" "_" -}}
image: {{ list (printf "%s:%s" $repository $tag) .Values.image.digest | compact | join "@" | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Of a container that only runs the tool. */}}
{{- define "myelin.toolResources" -}}
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 256Mi}
{{- end }}

{{/*
Takes the path of the readiness probe, which the disruption budget follows. Recovery and waiting for a quorum may take
minutes. After that, a node has to answer within one.
*/}}
{{- define "myelin.probes" -}}
startupProbe:
  httpGet: {path: /healthz, port: metrics, scheme: HTTPS}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 450
livenessProbe:
  httpGet: {path: /healthz, port: metrics, scheme: HTTPS}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: {{ . }}, port: metrics, scheme: HTTPS}
  periodSeconds: 5
  timeoutSeconds: 5
{{- end }}

{{/* The variables that the settings of a broker or a controller refer to. */}}
{{- define "myelin.identity" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: POD_INDEX
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
{{- end }}

{{/* What makes the tool the cluster's administrator: variables, mounts, and the volumes for those. */}}
{{- define "myelin.adminEnv" -}}
- {name: MYELIN_CA, value: /etc/myelin/admin/ca.crt}
- {name: MYELIN_CERTIFICATE, value: /etc/myelin/admin/tls-combined.pem}
- {name: XDG_CONFIG_HOME, value: /tmp}
{{- if .Values.portal.replicas }}
- {name: MYELIN_PORTAL, value: "https://{{ include "myelin.domain" (list . "portal") }}:8080"}
{{- end }}
{{- end }}

{{- define "myelin.adminMounts" -}}
- {name: admin, mountPath: /etc/myelin/admin, readOnly: true}
- {name: portal-admin, mountPath: /etc/myelin/portal, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end }}

{{/* Takes the root, and whether the pod may start before there is a certificate. */}}
{{- define "myelin.adminVolumes" -}}
{{- $release := (first .).Release.Name -}}
- {name: admin, secret: {secretName: {{ $release }}-admin-tls, defaultMode: 0440, optional: {{ last . }}}}
- {name: portal-admin, secret: {secretName: {{ $release }}-portal-admin, defaultMode: 0440}}
- {name: tmp, emptyDir: {sizeLimit: 1Gi}}
{{- end }}

{{/* The folder of a portal or a lake worker. Takes the role's values, which lack the size after --reuse-values. */}}
{{- define "myelin.scratch" -}}
- {name: data, emptyDir: {sizeLimit: {{ .scratchSize | default "20Gi" }}}}
{{- end }}

{{/* Takes the values of a role. */}}
{{- define "myelin.claim" -}}
{{ include "myelin.namedClaim" (list "data" .storage) }}
{{- if (.journal).size }}
{{ include "myelin.namedClaim" (list "journal" .journal) }}
{{- end }}
{{- end }}

{{/* Takes a name, and values with a size and a storageClass. */}}
{{- define "myelin.namedClaim" -}}
- metadata:
    name: {{ first . }}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with (last .).storageClass }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests: {storage: {{ quote (last .).size }}}
{{- end }}

{{/* Appends a list or a map of the values to one of the template. */}}
{{- define "myelin.more" -}}
{{- with . }}{{ toYaml . }}{{ end }}
{{- end }}
