# A network whose API, page and console have a port on each host of the cluster. To see the ports:
#
#   kubectl get service nodeport-api
#
# WARNING: posnet authenticates no client. Everyone who reaches this address can mint tokens from the faucet, spend
# those of the dev accounts, and fill the volumes with blocks. Expose it only to a network that you trust.
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata:
  name: nodeport
spec:
  validators:
    - {name: validator, stake: 25, replicas: 4}
  ledger:
    devAccounts: {count: 5}
  console:
    enabled: true
  api:
    service:
      type: NodePort
