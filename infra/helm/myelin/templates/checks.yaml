{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* Refuses what values.schema.json cannot see, before anything changes. It renders nothing. */}}

{{- if or (gt (len .Release.Name) 36) (not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name)) }}
  {{- fail "the release's name must begin with a letter, and have at most 36 small letters, digits and hyphens" }}
{{- end }}

{{- range .Values.admins }}
  {{- if gt (len (print $.Release.Name .)) 45 }}
    {{- fail (printf "admins: '%s' and the release's name may have at most 45 characters together" .) }}
  {{- end }}
{{- end }}

{{- if and .Values.portal.ingress.enabled (eq .Values.portal.host ((.Values.portal.sql).host | default "")) }}
  {{- fail "portal.sql.host needs a name of its own, because portal.host leads to the Ingress" }}
{{- end }}
{{- with .Values.portal.ingress }}
  {{- if and .enabled (regexMatch (printf "^%s-(broker|controller|portal|lake|admin(-.+)?)-tls$" $.Release.Name) (toString .tlsSecret)) }}
    {{- fail (printf "portal.ingress.tlsSecret: the key in %s opens the cluster; leave the value empty, or name a Secret of yours" .tlsSecret) }}
  {{- end }}
{{- end }}

{{- with .Values.httpIngress }}
  {{- if and .enabled (has .tlsSecret (include "myelin.certificateSecrets" $ | splitList ", ")) }}
    {{- fail (printf "httpIngress.tlsSecret: the key in %s opens the cluster; name a Secret of yours" .tlsSecret) }}
  {{- end }}
{{- end }}

{{- range $team, $worker := (.Values.connect).workers }}
  {{- if not $.Values.portal.replicas }}{{ fail "connect.workers need a portal: raise portal.replicas" }}{{ end }}
  {{- if gt (len (print $.Release.Name $team)) 54 }}
    {{- fail (printf "connect.workers: '%s' and the release's name may have at most 54 characters together" $team) }}
  {{- end }}
  {{- if and $.Values.oidc.enabled $.Values.oidc.clientId (not $.Values.connect.tokenSecret) }}
    {{- fail "with oidc.clientId, connect.workers need connect.tokenSecret, because no account has a password" }}
  {{- end }}
  {{- if and $worker.egress (not $.Values.networkPolicy.enabled) }}{{ fail "a worker's egress needs networkPolicy.enabled" }}{{ end }}
  {{- range $name, $_ := $worker.settings }}
    {{- if regexMatch "^(listeners|admin\\.listeners|rest\\.)" $name }}
      {{- fail (printf "%s is set by the chart, and cannot be in settings" $name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if and .Values.external.nodePort .Values.external.sourceRanges }}
  {{- fail "external.sourceRanges needs load balancers: with external.nodePort, limit the sources in your firewall" }}
{{- end }}

{{- if and .Values.oidc.enabled .Values.oidc.clientId }}
  {{- if not .Values.portal.host }}{{ fail "oidc.clientId needs portal.host, to which the provider sends people back" }}{{ end }}
  {{- if and (not .Values.oidc.adminGroups) (hasSuffix ".invalid" .Values.portal.admin) }}
    {{- fail "oidc.clientId needs oidc.adminGroups or portal.admin, or the portal has no administrator" }}
  {{- end }}
  {{- if and .Release.IsInstall .Values.portal.declared }}
    {{- fail "with oidc.clientId no account exists that could apply portal.declared: sign in, and use 'myelin apply'" }}
  {{- end }}
{{- end }}

{{- range $name, $_ := pick .Values "objectStore" "lake" }}
  {{- if and .enabled .podIdentity (or .credentialsSecret .roleArn) }}
    {{- fail (printf "%s.podIdentity excludes credentialsSecret and roleArn, which a node would use first" $name) }}
  {{- end }}
  {{- if and .enabled (or .encryption .kmsKeyId) (not (hasPrefix "s3://" .url)) }}
    {{- fail (printf "%s.encryption and kmsKeyId need an s3:// url" $name) }}
  {{- end }}
  {{- if and .enabled .kmsKeyId (eq .encryption "AES256") }}{{ fail (printf "%s.kmsKeyId does not go with AES256" $name) }}{{ end }}
{{- end }}

{{- if and .Values.restore (not .Values.objectStore.enabled) }}
  {{- fail "restore needs the objectStore of the lost cluster, which has its snapshots" }}
{{- end }}

{{- if (.Values.standby).of }}
  {{- if not .Values.bootstrapName }}{{ fail "standby.of needs the primary's bootstrapName, by which clients find either cluster" }}{{ end }}
  {{- if contains (print "," .Values.bootstrapName ":") (print "," .Values.standby.of) }}
    {{- fail "standby.of must be the primary's own address, because bootstrapName moves at a failover" }}
  {{- end }}
{{- end }}

{{- if (.Values.lake).enabled }}
  {{- if not .Values.portal.replicas }}{{ fail "lake needs a portal, where tables are switched on: raise portal.replicas" }}{{ end }}
  {{- $lake := printf "%s/" (trimSuffix "/" .Values.lake.url) }}
  {{- $tier := printf "%s/" (trimSuffix "/" .Values.objectStore.url) }}
  {{- if and .Values.objectStore.enabled (or (hasPrefix $lake $tier) (hasPrefix $tier $lake)) }}
    {{- fail "lake.url and objectStore.url must not lie within each other, or readers of tables would get unmasked records" }}
  {{- end }}
{{- end }}

{{- range $role, $values := dict "broker" .Values.brokers "controller" .Values.controllers }}
  {{- $running := dig "metadata" "annotations" dict (lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $.Release.Name $role)) }}
  {{- with get $running "myelin/volume-size" }}
    {{- if ne . $values.storage.size }}
      {{- fail (printf "%ss.storage.size is %s in the running StatefulSet: follow 'A larger volume' in docs/guides/kubernetes.md" $role .) }}
    {{- end }}
    {{- $journal := get $running "myelin/journal-size" }}
    {{- if ne $journal (($values.journal).size | default "") }}
      {{- fail (printf "%ss.journal.size is '%s' in the running StatefulSet, whose volumes Kubernetes cannot change" $role $journal) }}
    {{- end }}
  {{- end }}
{{- end }}
