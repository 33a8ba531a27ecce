# Health checks of Argo CD for the kinds of posnet. This is a patch of its ConfigMap:
#
#   kubectl patch configmap argocd-cm --namespace argocd --patch-file config/argocd/health.yaml
data:
  resource.customizations.health.posnet.dev_PosNetwork: &check |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local function isTrue(name)
      return conditions[name] ~= nil and conditions[name].status == "True"
    end

    local ready = conditions.Ready
    if ready == nil or status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "waiting for the operator"}
    end

    local health = "Progressing"
    if isTrue("Stalled") or isTrue("Diverged") then
      health = "Degraded"
    elseif ready.reason == "Paused" then
      health = "Suspended"
    elseif isTrue("Ready") then
      health = "Healthy"
    elseif isTrue("Degraded") and not isTrue("Progressing") and status.phase ~= "Pending" then
      health = "Degraded"
    end
    return {status = health, message = ready.message}
  resource.customizations.health.posnet.dev_PosSnapshot: *check
  resource.customizations.health.posnet.dev_PosTest: *check
