{{/*
Objects in the release's namespace have fixed names: there is one operator per namespace.
With watchNamespaces, the names of cluster-scoped objects contain the release's namespace,
so that several operators can be installed.
*/}}
{{- define "posnet.suffix" -}}
{{ if .Values.watchNamespaces }}-{{ .Release.Namespace }}{{ end }}
{{- end }}

{{- define "posnet.selector" -}}
app.kubernetes.io/name: posnet-operator
app.kubernetes.io/instance: {{ toYaml .Release.Name }}
{{- end }}

{{- define "posnet.labels" -}}
{{ include "posnet.selector" . }}
app.kubernetes.io/version: {{ include "posnet.labelValue" .Chart.AppVersion | quote }}
app.kubernetes.io/part-of: posnet
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ include "posnet.labelValue" (printf "%s-%s" .Chart.Name .Chart.Version) }}
{{- end }}

{{/* Flux appends "+REVISION" to the version of a chart. */}}
{{- define "posnet.labelValue" -}}
{{ . | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- define "posnet.tag" -}}
{{ include "posnet.string" .Values.image.tag | default .Chart.AppVersion | replace "+" "_" }}
{{- end }}

{{- define "posnet.image" -}}
{{- $tag := include "posnet.tag" . }}
{{- if and .Values.image.digest (contains "@" $tag) }}
{{- fail "image.tag contains a digest, and image.digest is set: remove one of them" }}
{{- end }}
{{- .Values.image.repository }}:{{ $tag }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/*
The settings for monitoring, as YAML. The deprecated object serviceMonitor takes precedence.
Any value can be missing: "helm upgrade --reuse-values" uses the defaults of the installed chart.
*/}}
{{- define "posnet.monitoring" -}}
{{- $own := .Values.serviceMonitor }}
{{- if not (kindIs "map" $own) }}
{{- $own = dict "enabled" $own }}
{{- end }}
{{- merge dict (deepCopy $own) (.Values.monitoring | default dict) (dict "interval" "30s") | toYaml }}
{{- end }}

{{/*
A value as a string. Helm passes what looks like a number as an integer from --set, and as a float from
a file or an earlier revision. A float holds the integers up to 2^53 exactly, and has turned 1.10 into 1.1.
*/}}
{{- define "posnet.string" -}}
{{- if kindIs "float64" . }}
{{- if or (ne (floor .) .) (ge . 9007199254740992.0) }}
{{- fail (printf "a value was read as the number %v, which can differ from what you wrote: put it in quotes" .) }}
{{- end }}
{{- int64 . }}
{{- else if not (kindIs "invalid" .) }}
{{- . }}
{{- end }}
{{- end }}

{{/* Labels or annotations as YAML, with strings as values. */}}
{{- define "posnet.stringMap" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}
{{- $_ := set $strings $key (include "posnet.string" $value) }}
{{- end }}
{{- toYaml $strings }}
{{- end }}

{{/* A list as a JSON array of strings. An element can also be an object with a name. */}}
{{- define "posnet.names" -}}
{{- $names := list }}
{{- range $name := . }}
{{- if kindIs "map" $name }}{{ $name = $name.name }}{{ end }}
{{- $names = append $names (include "posnet.string" $name) }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{/* The same list with commas, for a flag. */}}
{{- define "posnet.joinNames" -}}
{{ include "posnet.names" . | fromJsonArray | join "," }}
{{- end }}
