# Written by "make manifests" from charts/posnet/templates/rbac/admission-policy.yaml.
# The operator's ServiceAccount can write objects in all namespaces. This policy limits the
# damage of a stolen token: it allows only snapshots and objects with the label of a network, and only
# StatefulSets and Jobs with unprivileged pods without a token. Of tests, it allows deleting only those of experiments.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [configmaps, persistentvolumeclaims, pods, secrets, serviceaccounts, services]
        scope: "*"
      - apiGroups: [apps, batch, networking.k8s.io, policy]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [jobs, networkpolicies, poddisruptionbudgets, statefulsets]
        scope: "*"
      - apiGroups: [posnet.dev]
        apiVersions: ["*"]
        operations: [UPDATE, DELETE]
        resources: [posnetworks, postests]
        scope: "*"
  matchConditions:
    - name: operator
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') && request.userInfo.username.endsWith(':posnet-operator')
    - name: not-the-webhook-certificate
      expression: >-
        request.resource.resource != 'secrets' || request.operation != 'UPDATE' || request.name != 'posnet-webhook-cert'
  variables:
    - name: createsWebhookCertificate
      expression: >-
        request.resource.resource == 'secrets' && request.operation == 'CREATE' && request.name == 'posnet-webhook-cert' &&
        request.userInfo.username == 'system:serviceaccount:' + request.namespace + ':posnet-operator'
    - name: isNetworkOrTest
      expression: request.resource.group == 'posnet.dev'
    - name: pod
      expression: "request.resource.resource in ['jobs', 'statefulsets'] && object != null ? object.spec.template.spec : null"
  validations:
    - expression: >-
        variables.createsWebhookCertificate || variables.isNetworkOrTest ||
        request.resource.resource == 'configmaps' && request.name.startsWith('posnet-snapshot-') ||
        (object == null || 'posnet.dev/network' in object.metadata.?labels.orValue({})) &&
        (oldObject == null || 'posnet.dev/network' in oldObject.metadata.?labels.orValue({}) ||
        oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'PosNetwork'))
      message: the posnet operator may write only ConfigMaps of snapshots, and objects with the label posnet.dev/network
    - expression: >-
        !variables.isNetworkOrTest || request.operation != 'DELETE' ||
        request.resource.resource == 'postests' && 'posnet.dev/experiment' in oldObject.metadata.?labels.orValue({})
      message: the posnet operator may delete no network, and only tests with the label posnet.dev/experiment
    # Adding the label would permit the deletion. Adding an owner that does not exist would make the garbage collector delete the object.
    - expression: >-
        !variables.isNetworkOrTest || request.operation != 'UPDATE' ||
        ('posnet.dev/experiment' in object.metadata.?labels.orValue({})) ==
        ('posnet.dev/experiment' in oldObject.metadata.?labels.orValue({})) &&
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([])
      message: the posnet operator may not change the owners of a network or test, or add or remove its label posnet.dev/experiment
    - expression: request.resource.resource != 'secrets' || object == null || object.?type.orValue('Opaque') == 'Opaque'
      message: the posnet operator may create only Secrets of the type Opaque, so no tokens of ServiceAccounts
    - expression: >-
        variables.pod == null ||
        !variables.pod.?hostNetwork.orValue(false) && !variables.pod.?hostPID.orValue(false) && !variables.pod.?hostIPC.orValue(false) &&
        variables.pod.?securityContext.runAsNonRoot.orValue(false) && !variables.pod.?automountServiceAccountToken.orValue(true) &&
        (variables.pod.containers + variables.pod.?initContainers.orValue([])).all(c,
        !c.?securityContext.allowPrivilegeEscalation.orValue(true) && !c.?securityContext.privileged.orValue(false) &&
        c.?securityContext.runAsNonRoot.orValue(true) && c.?securityContext.runAsUser.orValue(1) != 0 &&
        c.?securityContext.capabilities.add.orValue([]).size() == 0)
      message: the posnet operator may create only pods of the Pod Security level restricted, without a token
    - expression: >-
        variables.pod == null ||
        variables.pod.?volumes.orValue([]).all(v, has(v.configMap) || has(v.secret) || has(v.emptyDir) || has(v.persistentVolumeClaim))
      message: the posnet operator may mount only ConfigMaps, Secrets, volume claims and empty directories
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: posnet-operator
  labels:
    app.kubernetes.io/name: posnet-operator
    app.kubernetes.io/instance: posnet
    app.kubernetes.io/version: "0.11.0"
    app.kubernetes.io/part-of: posnet
spec:
  policyName: posnet-operator
  validationActions: [Deny]
