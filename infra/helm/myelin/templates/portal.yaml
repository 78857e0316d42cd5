{{- if .Values.portal.replicas }}
# SPDX-License-Identifier: Apache-2.0
# All that portals know is in the cluster's topics. A new pod builds its folder from them.
{{- $role := list . "portal" }}
{{- $own := .Values.portal }}
{{- $lake := .Values.lake | default dict }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
spec:
  replicas: {{ $own.replicas }}
  selector:
    matchLabels: {{- include "myelin.selector" $role | nindent 6 }}
  template:
    metadata: {{- include "myelin.podMetadata" (list . "portal" $own (include "myelin.storeAnnotations" $lake | fromYaml)) | nindent 6 }}
    spec:
      {{- include "myelin.pod" . | nindent 6 }}
      {{- include "myelin.scheduling" $own | indent 6 }}
      {{- include "myelin.spread" $role | nindent 6 }}
      {{- include "myelin.lakeAccount" . | indent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: portal
          {{- include "myelin.container" . | nindent 10 }}
          {{- include "myelin.probes" "/readyz" | nindent 10 }}
          resources: {{ toJson $own.resources }}
          command: [myelin-portal]
          args: {{- include "myelin.arguments" (append $role $own) | indent 12 }}
          env:
            # For the tool, by kubectl exec. It has no certificate here, so it needs a login.
            - {name: MYELIN_CLUSTER, value: {{ include "myelin.firstBrokers" . | quote }}}
            - {name: MYELIN_CA, value: /etc/myelin/tls/ca.crt}
            {{- if and .Values.oidc.enabled .Values.oidc.clientSecretName }}
            - name: MYELIN_PORTAL_OIDC_CLIENT_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote .Values.oidc.clientSecretName }}, key: client-secret}}
            {{- end }}
            {{- include "myelin.storeEnv" $lake | indent 12 }}
            {{- include "myelin.more" $own.env | nindent 12 }}
          ports:
            - {name: https, containerPort: 8080}
            - {name: sql, containerPort: 9432}
            - {name: metrics, containerPort: 9644}
          volumeMounts:
            - {name: data, mountPath: /var/lib/myelin}
            - {name: tls, mountPath: /etc/myelin/tls, readOnly: true}
            {{- include "myelin.storeMount" $lake | indent 12 }}
            {{- include "myelin.more" $own.volumeMounts | nindent 12 }}
      volumes:
        {{- include "myelin.scratch" $own | nindent 8 }}
        - {name: tls, secret: {secretName: {{ .Release.Name }}-portal-tls, defaultMode: 0440}}
        {{- include "myelin.storeVolume" $lake | indent 8 }}
        {{- include "myelin.more" $own.volumes | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
spec:
  selector: {{- include "myelin.selector" $role | nindent 4 }}
  ports:
    - {name: https, port: 8080, targetPort: https, appProtocol: https}
    - {name: sql, port: 9432, targetPort: sql}
    - {name: metrics, port: 9644, targetPort: metrics}
{{- with $own.sql }}
{{- if .host }}
---
# An Ingress passes only HTTP. The portals end the TLS of these connections themselves.
apiVersion: v1
kind: Service
metadata: {{- include "myelin.metadata" (list $ "sql") | nindent 2 }}
  annotations: {{ merge (dict "external-dns.alpha.kubernetes.io/hostname" .host) (.annotations | default dict) | toJson }}
spec:
  type: LoadBalancer
  # Keeps the clients' addresses, for the audit log.
  externalTrafficPolicy: Local
  {{- with .sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{- include "myelin.selector" $role | nindent 4 }}
  ports:
    - {name: sql, port: 9432, targetPort: sql}
{{- end }}
{{- end }}
{{- if $own.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "myelin.metadata" $role | nindent 2 }}
  annotations: {{ toJson $own.ingress.annotations }}
spec:
  {{- with $own.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $own.host }}]
      secretName: {{ $own.ingress.tlsSecret | default (printf "%s-ingress-tls" .Release.Name) | quote }}
  rules:
    - host: {{ quote $own.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ .Release.Name }}-portal, port: {name: https}}}
{{- end }}
{{- end }}
