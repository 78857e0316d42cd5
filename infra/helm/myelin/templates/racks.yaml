{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* How a broker, a controller or a lake worker learns the zone of its node. */}}

{{- define "myelin.rackContainer" -}}
# Only this container has a token for the API server.
- name: rack
  {{- include "myelin.container" . | nindent 2 }}
  {{- include "myelin.toolResources" . | nindent 2 }}
  command:
    - sh
    - -ec
    - |
      zone=$(myelin kubernetes zone "$NODE_NAME")
      echo "broker.rack: '$zone'" >/etc/myelin/rack/settings.yaml
  env:
    - name: NODE_NAME
      valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
  volumeMounts:
    - {name: rack, mountPath: /etc/myelin/rack}
    - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- end }}

{{- define "myelin.rackVolumes" -}}
- {name: rack, emptyDir: {sizeLimit: 1Mi}}
- name: account
  projected:
    defaultMode: 0440
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 600}
      - configMap: {name: kube-root-ca.crt}
      - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
{{- end }}

{{- if .Values.placement.racksFromZones }}
{{- $name := printf "%s-zones" (include "myelin.cluster" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "myelin.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "myelin.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-broker, namespace: {{ quote .Release.Namespace }}}
  - {kind: ServiceAccount, name: {{ .Release.Name }}-controller, namespace: {{ quote .Release.Namespace }}}
  {{- if (.Values.lake).enabled }}
  - {kind: ServiceAccount, name: {{ .Release.Name }}-lake, namespace: {{ quote .Release.Namespace }}}
  {{- end }}
{{- end }}
