{{/* SPDX-License-Identifier: Apache-2.0 */}}
{{/* The settings of each role. Kubernetes replaces $(POD_NAME) and $(POD_INDEX). */}}

{{/* The certificate makes a node require TLS and enforce ACLs. */}}
{{- define "myelin.settings.all" -}}
log.dirs: /var/lib/myelin/data
myelin.admin.port: 9644
ssl.keystore.location: /etc/myelin/tls/tls-combined.pem
ssl.truststore.location: /etc/myelin/tls/ca.crt
{{- if not .Values.tls.certManager.enabled }}
myelin.ssl.crl.location: /etc/myelin/tls/ca.crl
{{- end }}
{{- $users := prepend .Values.superUsers "User:CN=admin" }}
{{- range .Values.admins }}{{ $users = append $users (print "User:CN=admin-" .) }}{{ end }}
super.users: {{ join ";" $users | quote }}
{{- end }}

{{- define "myelin.settings.controller" -}}
node.id: $(POD_INDEX)
controller.quorum.bootstrap.servers: {{ regexReplaceAll "[0-9]+@" (include "myelin.voters" .) "" }}
myelin.rpc.advertised.host: $(POD_NAME).{{ include "myelin.domain" (list . "controller") }}
# The pod's name may not resolve yet when it starts.
myelin.rpc.host: "::"
myelin.rpc.port: 9191
{{- end }}

{{/* Takes the values objectStore or lake. */}}
{{- define "myelin.settings.bucket" -}}
myelin.store.region: {{ quote .region }}
myelin.store.endpoint: {{ quote .endpoint }}
{{- with .encryption }}
myelin.store.encryption: {{ quote . }}
{{- end }}
{{- with .kmsKeyId }}
myelin.store.kms.key.id: {{ quote . }}
{{- end }}
{{- end }}

{{/* What a broker with external access advertises. Takes the root and the outer port. */}}
{{- define "myelin.bothListeners" -}}
SASL_SSL://$(POD_NAME).{{ include "myelin.domain" (list (first .) "broker") }}:9092,EXTERNAL://$(POD_NAME).{{ (first .).Values.external.domain }}:{{ last . }}
{{- end }}

{{- define "myelin.settings.broker" -}}
{{- $host := printf "$(POD_NAME).%s" (include "myelin.domain" (list . "broker")) -}}
node.id: $(POD_INDEX)
controller.quorum.bootstrap.servers: {{ regexReplaceAll "[0-9]+@" (include "myelin.voters" .) "" }}
myelin.rpc.advertised.host: {{ $host }}
myelin.rpc.port: 9190
myelin.registry.port: 8081
myelin.journal.dir: "{{ if (.Values.brokers.journal).size }}/var/lib/myelin-journal/broker{{ end }}"
myelin.bootstrap.name: {{ .Values.bootstrapName | default "" | quote }}
{{- with .Values.placement.rackSubnets }}
{{- $pairs := list }}
{{- range $rack, $subnets := . }}{{ range $subnets }}{{ $pairs = append $pairs (print $rack "=" .) }}{{ end }}{{ end }}
myelin.rack.subnets: {{ join "," $pairs | quote }}
{{- end }}
{{- if .Values.external.enabled }}
listeners: SASL_SSL://:9092,EXTERNAL://:9094
# With node ports, the broker's command sets it.
advertised.listeners: "{{ if not .Values.external.nodePort }}{{ include "myelin.bothListeners" (list . .Values.external.port) }}{{ end }}"
listener.security.protocol.map: SASL_SSL:SASL_SSL,EXTERNAL:SASL_SSL
{{- if .Values.external.tlsSecret }}
listener.name.external.ssl.keystore.location: /etc/myelin/external/tls.crt
listener.name.external.myelin.ssl.key.location: /etc/myelin/external/tls.key
{{- end }}
{{- else }}
listeners: SASL_SSL://:9092
advertised.listeners: SASL_SSL://{{ $host }}:9092
listener.security.protocol.map: SASL_SSL:SASL_SSL
{{- end }}
{{- if .Values.objectStore.enabled }}
myelin.store.url: {{ quote .Values.objectStore.url }}
{{ include "myelin.settings.bucket" .Values.objectStore }}
myelin.snapshot.key.file: /etc/myelin/snapshot/key
{{- end }}
{{- if (.Values.serviceAccountLogins).enabled }}
myelin.oauth.issuers: {{ print "k8s=" .Values.serviceAccountLogins.issuer | quote }}
myelin.oauth.audiences: {{ print "k8s=" .Values.serviceAccountLogins.audience | quote }}
myelin.oauth.groups.claims: k8s=kubernetes.io.namespace
myelin.oauth.jwks.urls: k8s=https://kubernetes.default.svc/openid/v1/jwks
myelin.oauth.jwks.truststores: k8s=/etc/myelin/kubernetes/ca.crt
myelin.oauth.jwks.token.files: k8s=/etc/myelin/kubernetes/token
{{- end }}
{{- with .Values.oidc }}
{{- if and .enabled .jwksUrl }}
sasl.oauthbearer.jwks.endpoint.url: {{ quote .jwksUrl }}
sasl.oauthbearer.expected.issuer: {{ quote .issuer }}
sasl.oauthbearer.expected.audience: {{ quote .audience }}
{{- end }}
{{- end }}
{{- end }}

{{- define "myelin.settings.lake" -}}
myelin.portal.cluster: {{ include "myelin.firstBrokers" . }}
myelin.portal.host: "::"
{{- if (.Values.lake).enabled }}
myelin.lake.url: {{ quote .Values.lake.url }}
{{ include "myelin.settings.bucket" .Values.lake }}
{{- end }}
{{- end }}

{{- define "myelin.settings.portal" -}}
{{ include "myelin.settings.lake" . }}
myelin.portal.port: 8080
myelin.portal.sql.port: 9432
myelin.portal.sql.advertised.host: {{ (.Values.portal.sql).host | default (include "myelin.domain" (list . "portal")) | quote }}
myelin.bootstrap.name: {{ .Values.bootstrapName | default "" | quote }}
myelin.portal.ssl.keystore.location: /etc/myelin/tls/tls-combined.pem
{{- with .Values.portal.host }}
myelin.portal.address: https://{{ . }}
{{- end }}
{{- with .Values.oidc }}
{{- if and .enabled .clientId }}
myelin.portal.oidc.issuer: {{ quote .issuer }}
myelin.portal.oidc.client.id: {{ quote .clientId }}
myelin.portal.oidc.admin.groups: {{ join "," .adminGroups | quote }}
myelin.portal.admins: {{ quote $.Values.portal.admin }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The arguments of a node: takes the root, its role, and the values of that role. Flags outrank the image's variables,
and a node refuses a flag that names no setting.
*/}}
{{- define "myelin.arguments" -}}
{{- $root := index . 0 }}
{{- $role := index . 1 }}
{{- $fixed := printf "%s\n%s" (include "myelin.settings.all" $root) (include (print "myelin.settings." $role) $root) | fromYaml }}
{{- $settings := dict "log.format" "json" }}
{{- $inherited := dict }}
{{- if eq $role "controller" }}
  {{- /* The brokers' defaults for topics replace those of Myelin, even if they are lower. */}}
  {{- $inherited = pick ($root.Values.brokers.settings | default dict) "num.partitions" "default.replication.factor" "min.insync.replicas" "offsets.topic.replication.factor" "transaction.state.log.replication.factor" }}
{{- end }}
{{- range $given := list $root.Values.settings $inherited (index . 2).settings }}
  {{- range $name, $value := $given }}
    {{- if and (hasKey $fixed $name) (hasPrefix "myelin.oauth." $name) }}
      {{- /* These list something for each issuer, so the chart's entry joins the others. */}}
      {{- $_ := set $fixed $name (print (get $fixed $name) "," (toString $value | replace "$" "$$")) }}
    {{- else if hasKey $fixed $name }}
      {{- fail (printf "%s is set by the chart, and cannot be in settings" $name) }}
    {{- else if has $name (list "myelin.rpc.tls" "myelin.admin.tls" "authorizer.class.name") }}
      {{- fail (printf "%s cannot be in settings, because the chart's Jobs and probes rely on its default" $name) }}
    {{- end }}
    {{- /* Helm reads numbers as doubles, which rounds the largest 64-bit number, Kafka's "no limit", to 2^63. */}}
    {{- if kindIs "float64" $value }}
      {{- if eq $value 9223372036854775808.0 }}
        {{- $value = "9223372036854775807" }}
      {{- else if and (ge $value 9007199254740992.0) (lt $value 9223372036854775808.0) }}
        {{- fail (printf "Helm rounds a number as large as that of %s: put it in quotes" $name) }}
      {{- end }}
    {{- end }}
    {{- $_ := set $settings $name (kindIs "string" $value | ternary (toString $value | replace "$" "$$") $value) }}
  {{- end }}
{{- end }}
{{- range $name, $value := $fixed }}
  {{- if toString $value }}{{ $_ := set $settings $name $value }}{{ end }}
{{- end }}
{{- range $name, $value := $settings }}
- {{ printf "--set=%s=%s" $name (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
{{- end }}
{{- end }}
