---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: possnapshots.posnet.dev
spec:
  group: posnet.dev
  names:
    kind: PosSnapshot
    listKind: PosSnapshotList
    plural: possnapshots
    singular: possnapshot
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.network
      name: Network
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.height
      name: Height
      type: integer
    - jsonPath: .status.accounts
      name: Accounts
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PosSnapshot saves the accounts of a network. A new network can start with them: see spec.ledger.snapshot of PosNetwork. It contains no keys, votes or blocks.

          If the ConfigMap posnet-snapshot-NAME exists when the PosSnapshot is created, its content is the snapshot. This allows importing a snapshot from another cluster or from a laptop.
        properties:
          apiVersion:
            description: 'APIVersion defines the versioned schema of this representation
              of an object. Servers should convert recognized schemas to the latest
              internal value, and may reject unrecognized values. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources'
            type: string
          kind:
            description: 'Kind is a string value representing the REST resource this
              object represents. Servers may infer this from the endpoint the client
              submits requests to. Cannot be updated. In CamelCase. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds'
            type: string
          metadata:
            type: object
          spec:
            description: spec names the network. It is immutable.
            properties:
              network:
                description: network is the name of a PosNetwork in the same namespace.
                maxLength: 24
                minLength: 1
                type: string
            required:
            - network
            type: object
            x-kubernetes-validations:
            - message: a snapshot is taken once and is immutable; create a new one
                with another name
              rule: self == oldSelf
          status:
            default:
              observedGeneration: -1
            description: status is the progress and the result. Until the operator
              writes it, observedGeneration is -1.
            properties:
              accounts:
                description: accounts is the number of accounts.
                format: int64
                type: integer
              accountsHash:
                description: accountsHash is the SHA-256 of the accounts. A restored
                  ConfigMap must have the same accounts.
                type: string
              conditions:
                description: conditions lists Ready and Stalled, as kstatus expects.
                  Ready is true when the snapshot can be used. Stalled is true when
                  it cannot be taken.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: lastTransitionTime is the last time the condition
                        transitioned from one status to another. This should be when
                        the underlying condition changed.  If that is not known, then
                        using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: message is a human readable message indicating
                        details about the transition. This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: observedGeneration represents the .metadata.generation
                        that the condition was set based upon. For instance, if .metadata.generation
                        is currently 12, but the .status.conditions[x].observedGeneration
                        is 9, the condition is out of date with respect to the current
                        state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: reason contains a programmatic identifier indicating
                        the reason for the condition's last transition. Producers
                        of specific condition types may define expected values and
                        meanings for this field, and whether the values are considered
                        a guaranteed API. The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              hash:
                description: hash of the block at this height.
                type: string
              height:
                description: height of the block after which the state was saved.
                format: int64
                type: integer
              networkID:
                description: networkID is the id of the network, which its signatures
                  include.
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status refers to.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name: a snapshot''s name is a DNS label of at most 50
            characters: lower-case letters, digits and ''-'', beginning and ending
            with a letter or digit'
          rule: size(self.metadata.name) <= 50 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
