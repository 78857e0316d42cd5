{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The certificates by their common names. NAME is kept in the Secret RELEASE-NAME-tls. Wildcards cover all pods. */}}
{{- define "myelin.certificates" -}}
{{- $cluster := include "myelin.cluster" . }}
{{- $brokers := include "myelin.domain" (list . "broker") }}
{{- $controllers := include "myelin.domain" (list . "controller") }}
{{- $portal := include "myelin.domain" (list . "portal") -}}
admin: {}
{{- range .Values.admins }}
admin-{{ . }}: {}
{{- end }}
{{- if and .Values.portal.replicas .Values.portal.ingress.enabled (not .Values.portal.ingress.tlsSecret) }}
# Without a URI it is not a node's, so its key has no rights in the cluster.
ingress:
  hosts: [{{ quote .Values.portal.host }}]
{{- end }}
{{- if .Values.monitoring.enabled }}
prometheus: {}
{{- end }}
controller:
  uri: myelin://{{ $cluster }}/controller
  hosts: [{{ $controllers }}, "*.{{ $controllers }}"]
broker:
  uri: myelin://{{ $cluster }}/broker
  hosts:
    - {{ $brokers }}
    - "*.{{ $brokers }}"
    - "*.{{ $brokers }}.{{ .Values.clusterDomain }}"
    - {{ quote .Release.Name }}
    - {{ $cluster }}
    - {{ $cluster }}.svc
    - {{ $cluster }}.svc.{{ .Values.clusterDomain }}
    - {{ include "myelin.domain" (list . "registry") }}
    - {{ include "myelin.domain" (list . "registry") }}.{{ .Values.clusterDomain }}
    {{- with .Values.bootstrapName }}
    - {{ quote . }}
    {{- end }}
    {{- if .Values.external.enabled }}
    - "*.{{ .Values.external.domain }}"
    {{- end }}
portal:
  uri: myelin://{{ $cluster }}/portal
  hosts:
    - {{ $portal }}
    - {{ $portal }}.{{ .Values.clusterDomain }}
    # For kubectl port-forward.
    - localhost
    {{- range list .Values.portal.host (.Values.portal.sql).host | compact | uniq }}
    - {{ quote . }}
    {{- end }}
{{- if (.Values.lake).enabled }}
lake:
  uri: myelin://{{ $cluster }}/portal
  hosts: [{{ include "myelin.domain" (list . "lake") }}]
{{- end }}
{{- end }}

{{/* Shell commands that issue those of the certificates that are missing, expire soon, or lack a name. */}}
{{- define "myelin.issue" -}}
{{- range $name, $certificate := include "myelin.certificates" . | fromYaml }}
myelin kubernetes certificate {{ $name }} --secret {{ $.Release.Name }}-{{ $name }}-tls --authority {{ $.Release.Name }}-ca \
    --days {{ $.Values.tls.days }} --label app.kubernetes.io/name=myelin --label app.kubernetes.io/instance={{ $.Release.Name }}
    {{- with $certificate.uri }} \
    --uri {{ . }}
    {{- end }}
    {{- range $certificate.hosts }} --host {{ squote . }}{{ end }}
{{- end }}
{{- end }}

{{/* The Secrets that those commands read and write, separated by commas. */}}
{{- define "myelin.certificateSecrets" -}}
{{ .Release.Name }}-ca
{{- range $name, $_ := include "myelin.certificates" . | fromYaml }}, {{ $.Release.Name }}-{{ $name }}-tls{{ end }}
{{- end }}

{{/* Where the CA's key is, as SECRET/KEY without the release's name. Empty if the issuer is the operator's own. */}}
{{- define "myelin.authorityKey" -}}
{{- with .Values.tls.certManager }}
{{- if not .enabled }}ca/ca.key{{ else if not .issuerRef }}root/tls.key{{ end }}
{{- end }}
{{- end }}

{{/* Argo CD would prune a Secret that has the release's label. 'myelin kubernetes' marks its Secrets in the same way. */}}
{{- define "myelin.secretTemplate" -}}
labels: {{- include "myelin.labels" . | nindent 2 }}
annotations:
  argocd.argoproj.io/compare-options: IgnoreExtraneous
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}

{{/* Who issues them. A running cluster cannot change that: its nodes would not trust each other. */}}
{{- define "myelin.issuer" -}}
{{- with .Values.tls.certManager }}
{{- if .enabled }}cert-manager{{ with .issuerRef.name }}/{{ . }}{{ end }}{{ else }}chart{{ end }}
{{- end }}
{{- end }}
