package convergetest

import (
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/control/authority"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/reset"
)

// nextChain is the content of the Secret that a reset prepares.
type nextChain struct {
	chain     *chain
	keys      [maxNodes]keyPair
	discarded []string
}

// resetter is the part of the operator that drives package reset. The operator can end after each of its writes.
type resetter struct {
	world    *world
	prepared *nextChain // the Secret, which the operator reads from the API server
}

// reconcile runs the control loop, unless a step of a reset is due.
func (r *resetter) reconcile(v *view) {
	w := r.world
	facts := r.observe(v)
	step := facts.Step()
	if facts.IsCommitted() {
		w.operator.forgetChain()
	}

	switch {
	case step == reset.Abandon:
		w.log("abandoned reset")
		r.write(func() { r.prepared = nil })
	case step == reset.Prepare && w.status.NetworkID == facts.ChainID:
		r.prepare(v, facts)
	case step == reset.Delete:
		r.deleteOldChain(v)
	case step == reset.Install:
		r.install()
	default:
		w.resets.checkLoop()
		w.operator.reconcile(v)
		if hasWritten := w.operator.pollTime != 0; hasWritten {
			w.status.NetworkID = facts.ChainID
			w.status.Reset = facts.Status()
		}
	}
}

func (r *resetter) observe(v *view) reset.Facts {
	w := r.world
	facts := reset.Facts{Network: new(*v.manifest), ChainID: w.chain.id.String()}
	facts.Network.Status = w.status

	if v.cluster.installed != nil {
		facts.Discarded = v.cluster.installed.discarded
	}
	if r.prepared != nil {
		facts.IsPrepared = true
		facts.PreparedID = r.prepared.chain.id.String()
		facts.HasOldObjects = r.prepared.hasOldObjects(&v.cluster) || r.prepared.hasOldObjects(&w.cluster)
	}

	return facts
}

func (n *nextChain) hasOldObjects(c *cluster) bool {
	for i, m := range c.members {
		hasWorkload := m.hasSet() || m.pod.exists()
		if hasWorkload || m.hasClaim || n.hasOldKeys(c, i) {
			return true
		}
	}

	return n.hasOldAuthority(c)
}

func (n *nextChain) hasOldKeys(c *cluster, i int) bool {
	return c.members[i].keys != keyPair{} && c.members[i].keys != n.keys[i]
}

func (n *nextChain) hasOldAuthority(c *cluster) bool { return !c.isAuthorityLost && c.installed != n }

// write makes one request, unless the operator has ended after an earlier one.
func (r *resetter) write(request func()) {
	w := r.world
	if w.now < w.operator.downUntil {
		return
	}

	request()
	if w.oneIn(8) {
		w.log("interrupted reset")
		w.operator.restart(w.between(1, 10))
	}
}

func (r *resetter) prepare(v *view, facts reset.Facts) {
	w := r.world
	next := &nextChain{discarded: facts.NextDiscarded()}
	next.chain = buildChain(w, v.manifest.Spec, func(i int) keyPair {
		next.keys[i] = w.generateKeys()
		return next.keys[i]
	})

	r.write(func() { r.prepared = next })
	if hasConflict := v.manifest != w.manifest; !hasConflict {
		r.write(func() { r.commit(facts) })
	}
}

func (r *resetter) commit(facts reset.Facts) {
	w := r.world
	w.resets.checkCommit()

	committed := facts.Committed(r.prepared.chain.id.String())
	w.status = committed
	request := r.observe(&view{manifest: w.manifest}).Status()

	observation := conditions.Observation{Time: w.now.time(), Generation: w.manifest.Generation, Progress: "deleting the old chain"}
	w.status = conditions.Status(observation, committed)
	w.status.NetworkID = committed.NetworkID
	w.status.Reset = request
	for _, e := range converge.ChainEvents(committed, w.status) {
		w.resets.checkEvent(e)
	}
}

func (r *resetter) deleteOldChain(v *view) {
	w := r.world
	w.resets.checkDeletion()

	if r.prepared.hasOldAuthority(&w.cluster) {
		r.write(func() { w.cluster.isAuthorityLost = true })
	}
	for i := range w.user.usedNames {
		r.deleteMember(v, i)
	}
}

func (r *resetter) deleteMember(v *view, i int) {
	w := r.world
	m := &w.cluster.members[i]

	if m.hasSet() {
		r.write(func() { m.set = statefulSet{} })
	}
	if m.hasClaim && m.claimDeletedAt == 0 {
		r.write(func() { m.claimDeletedAt = w.now })
	}
	if r.prepared.hasOldKeys(&w.cluster, i) {
		r.write(func() {
			m.keys = keyPair{}
			m.hasSecret = false
			m.lockHost = nil
		})
	}

	if isCached := m.pod.exists() && m.pod.uid == v.cluster.members[i].pod.uid; !isCached {
		return
	}
	if m.pod.endAt == 0 {
		r.write(func() { w.stop(i, discarded, decision{}) })
	}
	if reset.MustForce(w.operator.observePlacement(v, i)) {
		r.write(func() {
			w.resets.checkForce(v, i)
			w.fleet.forceDelete(i)
		})
	}
}

func (r *resetter) install() {
	w, next := r.world, r.prepared
	for i, keys := range next.keys {
		if keys != (keyPair{}) && !w.cluster.members[i].hasSecret {
			r.create(func(c *cluster) {
				c.members[i].keys = keys
				c.members[i].hasSecret = true
			})
		}
	}
	if w.cluster.isAuthorityLost {
		r.create(func(c *cluster) {
			c.installed = next
			c.isAuthorityLost = false
		})
	}

	r.write(func() {
		r.prepared = nil
		w.resets.checkInstallation(next)
		w.beginChain(next.chain)
	})
}

// create also changes the outdated views, because the operator reads a Secret that its cache lacks from the API server.
func (r *resetter) create(add func(*cluster)) {
	w := r.world
	r.write(func() {
		add(&w.cluster)
		for t := w.operator.viewTime; t <= w.now; t++ {
			add(&w.operator.history[t].cluster)
		}
	})
}

// beginChain replaces what the model knows about a chain. Surviving processes no longer count, because they have other keys.
func (w *world) beginChain(c *chain) {
	c.lastBlock = w.now
	w.chain = c
	w.hasLostBlocks = false
	w.nodes = [maxNodes]node{}
	w.fleet.orphans = [maxNodes]orphan{}
	w.safety = &safety{world: w, lastSurprise: w.now}
	w.audit = &statusAudit{world: w}
	w.templates = &templateAudit{world: w}
	w.scheduler = newScheduler(w)
	w.operator.forgetChain()
}

func (o *operator) forgetChain() {
	o.operatorProcess = operatorProcess{
		viewTime: o.viewTime, lastView: o.lastView, reconciled: o.reconciled, startedAt: o.world.now,
		submitter: authority.NewSubmitter(authorityKey, o.world.chain.id),
	}
}
