package convergetest

// templateAudit checks invariant 5: a template that fails reaches no further validator.
type templateAudit struct {
	world    *world
	releases [maxNodes]release
	failures [maxNodes]templateFailure
}

// release is the last template that a StatefulSet has got with the permission to run it.
type release struct {
	template settings
	viewed   second // the operator's view at that time
}

// templateFailure is the time from which the operator must not spread the template of a StatefulSet.
type templateFailure struct {
	template settings
	since    second
}

// noteWrite follows a change of a StatefulSet by the operator. A hibernation may give all nodes a template that has
// not failed yet.
func (a *templateAudit) noteWrite(i int, d decision) {
	set := a.world.cluster.members[i].set
	if template := set.template.settings; a.releases[i].template != template && (!set.isHeld || d.manifest.Spec.Hibernate) {
		a.releases[i] = release{template: template, viewed: d.viewed}
	}
}

// tick notes the failures. They count as long as the validator is meant to run the template, and has no other damage.
func (a *templateAudit) tick() {
	w := a.world
	for i, m := range w.cluster.members[:w.user.usedNames] {
		template := m.set.template.settings
		isDamaged := m.hasLostKeys() || m.claimDeletedAt != 0

		switch {
		case template != w.cluster.settingsOf(&w.manifest.Spec, i), isDamaged:
			a.failures[i] = templateFailure{}
		case a.failures[i].template == template:
		case m.pod.revision.settings == template && a.hasFailed(m.pod):
			a.failures[i] = templateFailure{template: template, since: w.now}
		default:
			a.failures[i] = templateFailure{}
		}
	}
}

// hasFailed counts an image that crashes late from its start, if the spec has a long enough pause.
func (a *templateAudit) hasFailed(p pod) bool {
	image := p.revision.image

	return p.endAt == 0 && (isMissing(image) && p.hasLastingFailure() || isCrashing(image) && a.world.minReady() > crashTime)
}

// checkPod checks a new pod. It has no other template to keep if its StatefulSet has had no working one, or
// returns to its first.
func (a *templateAudit) checkPod(i int) {
	w := a.world
	m := w.cluster.members[i]
	if last := m.set.lastPod; last == (settings{}) || isBad(last.image) || last.isUnplaceable() || m.pod.revision != m.set.template {
		return
	}

	for k, failure := range a.failures {
		isEarlier := a.releases[i].template == failure.template && a.releases[i].viewed <= failure.since
		if k != i && failure.template == m.pod.revision.settings && !isEarlier {
			w.violate(5, "%s gets the image %s, which has failed for %s since %d s",
				nodeNames[i], failure.template.image, nodeNames[k], failure.since)
		}
	}
}
