package controllers

// The operator's roles in config/rbac and in the chart are generated from these markers. Rules
// without a namespace apply to the namespaces of networks: all, or those of --watch-namespaces.
// Server-side apply requires create and patch. get is for objects that are not in the cache,
// because they do not belong to a network.
//
// The update of finalizers is required for owner references with blockOwnerDeletion.
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks;possnapshots;postests,verbs=get;list;watch
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks/status;possnapshots/status;postests/status,verbs=patch
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks/finalizers;possnapshots/finalizers;postests/finalizers,verbs=update
//
// Tests are annotated when they begin, edit networks, and generate load with a Job. A reset tries an image in a Job, and
// releases or withdraws the request of a command:
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks;postests,verbs=patch
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=create;delete
//
// The tests of experiments expire:
// +kubebuilder:rbac:groups=posnet.dev,resources=postests,verbs=delete
//
// Objects of a network:
// +kubebuilder:rbac:groups="",resources=secrets;configmaps;persistentvolumeclaims;services;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
//
// Pods are annotated when the list of peers changes, and deleted if they are offline and block a
// rollout. Events of other controllers explain why pods do not run.
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;patch;delete
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
//
// Quotas show whether the next chain fits, before a reset deletes the current one.
// +kubebuilder:rbac:groups="",resources=resourcequotas,verbs=list
//
// Nodes show drains and losses, and a volume shows whether it is local. Classes and free volumes show whether a node
// can get a new one. All are cluster-scoped, and optional.
// +kubebuilder:rbac:groups="",resources=nodes,roleName=posnet-operator-hosts,verbs=list;watch
// +kubebuilder:rbac:groups="",resources=persistentvolumes,roleName=posnet-operator-hosts,verbs=get;list
// +kubebuilder:rbac:groups=storage.k8s.io,resources=storageclasses,roleName=posnet-operator-hosts,verbs=list
//
// Leader election, in the operator's namespace:
// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,namespace=posnet-system,verbs=get;create;update
// +kubebuilder:rbac:groups="",resources=events,namespace=posnet-system,verbs=create;patch
//
// The webhook's certificate is in a Secret, which the operator applies if it is missing. Its CA is part
// of the webhook configuration, which is cluster-scoped and therefore has a separate role.
// +kubebuilder:rbac:groups="",resources=secrets,namespace=posnet-system,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=secrets,namespace=posnet-system,resourceNames=posnet-webhook-cert,verbs=create;patch;update
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingwebhookconfigurations,roleName=posnet-operator-webhook,verbs=list;watch
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingwebhookconfigurations,resourceNames=posnet-webhook,roleName=posnet-operator-webhook,verbs=update
