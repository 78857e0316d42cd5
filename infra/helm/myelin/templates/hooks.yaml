{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* Three Jobs run the scripts in files/. Their account exists only while they do. */}}
{{- $name := printf "%s-setup" .Release.Name }}
{{- $ownCA := not .Values.tls.certManager.enabled }}
{{- $before := "pre-install,pre-upgrade,pre-rollback" }}
{{- $after := "post-install,post-upgrade,post-rollback" }}
{{- $secrets := include "myelin.certificateSecrets" . | splitList ", " }}
{{- if not $ownCA }}{{ $secrets = list (print .Release.Name "-root") }}{{ end }}
{{- range list "identity" "portal-admin" "snapshot-key" "link" }}{{ $secrets = append $secrets (print $.Release.Name "-" .) }}{{ end }}
{{- $workers := list }}
{{- range $team, $worker := (.Values.connect).workers }}
  {{- $workers = append $workers (printf "%s=%s" $team ($worker.region | default "")) }}
  {{- $secrets = append $secrets (printf "%s-connect-%s" $.Release.Name $team) }}
{{- end }}
{{- $pods := list }}
{{- $claims := list }}
{{- range $role, $values := dict "broker" .Values.brokers "controller" .Values.controllers }}
  {{- range until (int $values.replicas) }}
    {{- $pods = append $pods (printf "%s-%s-%d" $.Release.Name $role .) }}
    {{- $claims = append $claims (print "data-" (last $pods)) }}
  {{- end }}
{{- end }}
{{- range $kind := list "ServiceAccount" "Role" "RoleBinding" }}
---
apiVersion: {{ eq $kind "ServiceAccount" | ternary "v1" "rbac.authorization.k8s.io/v1" }}
kind: {{ $kind }}
metadata: {{- include "myelin.metadata" (list $ "setup") | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $before }},{{ $after }}
    helm.sh/hook-weight: {{ eq $kind "RoleBinding" | ternary "-1" "-2" | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if eq $kind "ServiceAccount" }}
    {{- include "myelin.more" ($.Values.jobs).serviceAccountAnnotations | nindent 4 }}
{{- else if eq $kind "Role" }}
rules:
  # Kubernetes cannot limit creation to names.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, patch]
    resourceNames: {{ toJson $secrets }}
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, patch]
    resourceNames: [{{ $.Release.Name }}-broker, {{ $.Release.Name }}-controller]
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get], resourceNames: {{ toJson $claims }}}
  - {apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
{{- else if eq $kind "RoleBinding" }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote $.Release.Namespace }}}
{{- end }}
{{- end }}

{{- /* The Jobs of preflight.yaml have the weight 1. */}}
{{- range $job, $weight := dict "prepare" 0 "drain" 2 "finish" 2 }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "myelin.metadata" (list $ $job) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ get (dict "prepare" $before "drain" "pre-upgrade,pre-rollback" "finish" $after) $job }}
    helm.sh/hook-weight: {{ quote $weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    {{- include "myelin.more" ($.Values.jobs).annotations | nindent 4 }}
spec:
  backoffLimit: 0
  # A drain copies all that a broker stores, and a restart waits for each broker in turn.
  activeDeadlineSeconds: {{ eq $job "prepare" | ternary 3600 604800 }}
  template:
    metadata: {{- include "myelin.podMetadata" (list $ $job $.Values.jobs) | nindent 6 }}
    spec:
      {{- include "myelin.pod" $ | nindent 6 }}
      {{- include "myelin.toolScheduling" $ | indent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: {{ $job }}
          {{- include "myelin.container" $ | nindent 10 }}
          {{- include "myelin.toolResources" $ | nindent 10 }}
          command:
            - sh
            - -c
            - |
              {{- print ($.Files.Get "files/common.sh") ($.Files.Get (printf "files/%s.sh" $job)) | nindent 14 }}
              {{- if and $ownCA (eq $job "prepare") }}{{ include "myelin.issue" $ | indent 14 }}{{ end }}
              {{- if and $workers (eq $job "finish") }}{{ $.Files.Get "files/connect.sh" | nindent 14 }}{{ end }}
          env:
            - {name: RELEASE, value: {{ quote $.Release.Name }}}
            - {name: BROKERS, value: {{ quote $.Values.brokers.replicas }}}
            - {name: RESTORE, value: {{ $.Values.restore | default false | quote }}}
            - {name: BOOTSTRAP_NAME, value: {{ $.Values.bootstrapName | default "" | quote }}}
            - {name: PRIMARY, value: {{ ($.Values.standby).of | default "" | quote }}}
          {{- if eq $job "prepare" }}
            - {name: CLUSTER, value: {{ include "myelin.cluster" $ | quote }}}
            - {name: ISSUER, value: {{ include "myelin.issuer" $ | quote }}}
            - {name: CA_KEY, value: {{ include "myelin.authorityKey" $ | quote }}}
            - {name: SECRETS, value: {{ join " " $secrets | quote }}}
            - {name: CLAIMS, value: {{ join " " $claims | quote }}}
            - {name: LINK_PROPERTIES, value: {{ include "myelin.linkProperties" $ | quote }}}
            - {name: CONTROLLERS, value: {{ quote $.Values.controllers.replicas }}}
            - {name: VOTERS, value: {{ include "myelin.voters" $ | quote }}}
          {{- else }}
            - {name: MYELIN_CLUSTER, value: {{ include "myelin.firstBrokers" $ | quote }}}
            {{- include "myelin.adminEnv" $ | nindent 12 }}
            {{- if eq $job "finish" }}
            - {name: MONITORING, value: {{ quote $.Values.monitoring.enabled }}}
            - {name: PORTAL_ADMIN, value: {{ and $.Values.oidc.enabled $.Values.oidc.clientId | empty | ternary $.Values.portal.admin "" | quote }}}
            - {name: PORTAL_DECLARED, value: {{ empty $.Values.portal.declared | ternary "" (toYaml $.Values.portal.declared) | replace "$" "$$" | quote }}}
            - {name: POD_TIMEOUT, value: {{ ($.Values.upgrade).podTimeout | default "30m" | quote }}}
            - name: RESTORING
              valueFrom: {secretKeyRef: {name: {{ $.Release.Name }}-identity, key: restoring, optional: true}}
            - name: PORTAL_IS_NEW
              valueFrom: {secretKeyRef: {name: {{ $.Release.Name }}-identity, key: portal-is-new, optional: true}}
            - name: INITIAL_VOTERS
              valueFrom: {secretKeyRef: {name: {{ $.Release.Name }}-identity, key: voters, optional: true}}
            {{- if $workers }}
            - {name: WORKERS, value: {{ join " " $workers | quote }}}
            - {name: NAMESPACE, value: {{ quote $.Release.Namespace }}}
            {{- with $.Values.connect.tokenSecret }}
            - name: WORKERS_TOKEN
              valueFrom: {secretKeyRef: {name: {{ quote . }}, key: token, optional: true}}
            {{- end }}
            {{- end }}
            {{- end }}
          volumeMounts: {{- include "myelin.adminMounts" $ | nindent 12 }}
            {{- include "myelin.linkMount" $ | indent 12 }}
      {{- /* Argo CD also runs the drain at the first install, before cert-manager has issued anything. */}}
      volumes: {{- include "myelin.adminVolumes" (list $ (eq $job "drain")) | nindent 8 }}
        {{- include "myelin.linkVolume" $ | indent 8 }}
          {{- end }}
{{- end }}
