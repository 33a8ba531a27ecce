apiVersion: v1
kind: Service
metadata:
  name: posnet-operator
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "posnet.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "posnet.selector" . | nindent 4 }}
  ports:
    - {name: metrics, port: 8080, targetPort: metrics, protocol: TCP}
