# A network behind the default Ingress controller. Replace posnet.example.com and ingress-nginx, and create the Secret posnet-tls.
#
# WARNING: posnet authenticates no client. Everyone who reaches this address can mint tokens from the faucet, spend
# those of the dev accounts, and fill the volumes with blocks. Expose it only to a network that you trust.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: ingress
spec:
  validators:
    - {name: validator, stake: 25, replicas: 4}
  ledger:
    devAccounts: {count: 5}
  api:
    allowedHosts: [posnet.example.com] # browsers can use the API only under the names listed here
    networkPolicyPeers: # replaces the default, so add the namespace of Prometheus if it scrapes the nodes
      - podSelector: {} # the network's namespace
      - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}} # that of the Ingress controller
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: posnet
spec:
  tls:
    - hosts: [posnet.example.com]
      secretName: posnet-tls
  rules:
    - host: posnet.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: ingress-api
                port: {name: api}
