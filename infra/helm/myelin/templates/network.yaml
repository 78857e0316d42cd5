{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $own := list (dict "podSelector" (dict "matchLabels" (include "myelin.labels" . | fromYaml))) }}
{{- range $role := include "myelin.roles" . | splitList " " }}
---
# SPDX-License-Identifier: Apache-2.0
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "myelin.metadata" (list $ $role) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "myelin.selector" (list $ $role) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Metrics need a login.
    - ports: [{port: metrics}]
    {{- if eq $role "controller" }}
    - ports: [{port: rpc}]
      from: {{ toJson $own }}
    {{- else if eq $role "broker" }}
    - ports: [{port: kafka}, {port: registry}, {port: rpc}]
      {{- with $policy.clients }}
      from: {{ concat $own . | toJson }}
      {{- end }}
    {{- if ($.Values.connect).workers }}
    - ports: [{port: kafka}, {port: registry}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: myelin-connect, app.kubernetes.io/instance: {{ quote $.Release.Name }}}
    {{- end }}
    {{- if $.Values.external.enabled }}
    - ports: [{port: external}]
    {{- end }}
    {{- else if eq $role "portal" }}
    - ports: [{port: https}, {port: sql}]
      {{- if or $policy.portalClients (not $.Values.portal.ingress.enabled) }}
      from: {{ concat $own $policy.portalClients | toJson }}
      {{- end }}
    {{- if ($.Values.portal.sql).host }}
    - ports: [{port: sql}]
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
