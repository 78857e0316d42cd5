{{- with .Values.httpIngress }}
{{- if .enabled }}
# SPDX-License-Identifier: Apache-2.0
# Only the paths of topics. The schema registry on the same port stays inside.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "myelin.metadata" (list $ "http") | nindent 2 }}
  {{- include "myelin.annotations" .annotations | indent 2 }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - {hosts: [{{ quote .host }}], secretName: {{ quote .tlsSecret }}}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          {{- range list "/topics" "/v3" "/kafka/v3" }}
          - path: {{ . }}
            pathType: Prefix
            backend: {service: {name: {{ $.Release.Name }}-registry, port: {name: registry}}}
          {{- end }}
{{- end }}
{{- end }}
