package consensus

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/types"
)

// formatAction formats an action and records messages that must be passed back to the core.
func (s *scriptedDriver) formatAction(a Action) string {
	switch a := a.(type) {
	case Sign:
		s.pendingOwnMessages = append(s.pendingOwnMessages, a.Message)
		if _, ok := a.Message.(*types.Candidate); !ok {
			s.signLog = append(s.signLogWithLock(a.Lock), a.Message)
		}
		if v, ok := a.Message.(*types.Vote); ok {
			return fmt.Sprintf("sign %v %d %s%s", v.Kind, v.Round, s.blockName(v.Block), s.formatLock(a.Lock))
		}
		if !a.To.IsZero() {
			return fmt.Sprintf("sign %s for %s", s.formatMessage(a.Message), keyName(a.To))
		}
		return "sign " + s.formatMessage(a.Message)
	case BroadcastRoundStatus:
		return "send all " + s.formatRoundStatus(a.Status)
	case SendTo:
		return fmt.Sprintf("send %s %s", keyName(a.To), s.formatMessage(a.Message))
	case SetTimer:
		s.replacedTimers[a.Timer.Kind] = s.timers[a.Timer.Kind]
		s.timers[a.Timer.Kind] = a
		return fmt.Sprintf("timer %v %v", a.Timer.Kind, a.After)
	case BuildBlock:
		return fmt.Sprintf("build round %d for %s", a.Round, keyName(a.Winner))
	case CheckBlock:
		if a.HasQuorum {
			return fmt.Sprintf("check %s with quorum", s.blockName(a.Proposal.Block()))
		}
		return "check " + s.blockName(a.Proposal.Block())
	case Decide:
		return fmt.Sprintf("decide %d round %d %s by %s", a.Certificate.Height, a.Certificate.Round, s.blockName(a.Certificate.Block), formatSigners(a.Certificate))
	case PeerAhead:
		return fmt.Sprintf("peer %s ahead at %d", keyName(a.From), a.Height)
	case ReportEvidence:
		v, w := a.Evidence.First, a.Evidence.Second
		return fmt.Sprintf("evidence %s %v %d %s and %s", keyName(v.Validator), v.Kind, v.Round, s.blockName(v.Block), s.blockName(w.Block))
	}
	return fmt.Sprintf("%T", a)
}

func (s *scriptedDriver) formatStatus() string {
	v := s.core.Status()
	if step := s.core.CurrentStep(); step != v.Step {
		s.t.Errorf("the current step is %v, but the status has %v", step, v.Step)
	}

	out := fmt.Sprintf("height %d round %d step %v proposer %s locked %s@%d valid @%d",
		v.Height, v.Round, v.Step, keyName(v.Proposer), s.blockName(v.Locked), v.LockedRound, v.ValidRound)
	for _, key := range v.Withholding {
		out += " withholding " + keyName(key)
	}
	return out
}

// formatAnswered returns the nodes from a to z that have answered.
func (s *scriptedDriver) formatAnswered() string {
	out := ""
	for name := 'a'; name <= 'z'; name++ {
		if s.core.HasAnswered(testKey(string(name))) {
			out += string(name)
		}
	}
	return cmp.Or(out, "none")
}

// signLogWithLock returns the log with a lock.
func (s *scriptedDriver) signLogWithLock(l *Lock) []types.SignedMessage {
	log := s.signLog
	if l != nil {
		log = append(log, l.Proposal)
		for _, v := range l.Prevotes {
			log = append(log, v)
		}
	}
	return log
}

func (s *scriptedDriver) formatLock(l *Lock) string {
	if l == nil {
		return ""
	}
	var from strings.Builder
	for _, v := range l.Prevotes {
		from.WriteString(keyName(v.Validator))
	}
	return " lock with prevotes of " + from.String()
}

func formatSigners(c types.Certificate) string {
	var out strings.Builder
	for _, sig := range c.Signatures {
		out.WriteString(keyName(sig.Validator))
	}
	return out.String()
}

func (s *scriptedDriver) formatMessage(m any) string {
	switch m := m.(type) {
	case *types.Proposal:
		out := fmt.Sprintf("proposal %s %d %s", keyName(m.Validator), m.Round, s.blockName(m.Block()))
		if m.ValidRound != types.NoRound {
			out += fmt.Sprintf(" valid in %d", m.ValidRound)
		}
		return out
	case *types.Vote:
		return fmt.Sprintf("%v %s %d %s", m.Kind, keyName(m.Validator), m.Round, s.blockName(m.Block))
	case *types.Candidate:
		return "candidate " + keyName(m.Validator)
	case *types.Pass:
		return fmt.Sprintf("pass %s %d", keyName(m.Validator), m.Round)
	case RoundStatus:
		return s.formatRoundStatus(m)
	}
	return fmt.Sprintf("%T", m)
}

func (s *scriptedDriver) formatRoundStatus(m RoundStatus) string {
	out := fmt.Sprintf("status height %d round %d", m.Height, m.Round)
	if !m.Proposal.IsZero() {
		out += " proposal=" + s.blockName(m.Proposal)
	}
	if m.Passed {
		out += " passed"
	}
	out += s.formatBitmap(" prevotes=", m.Prevotes) + s.formatBitmap(" precommits=", m.Precommits) + s.formatBitmap(" candidates=", m.Candidates)
	if !m.MissingBlock.IsZero() {
		out += " missing=" + s.blockName(m.MissingBlock)
	}
	if m.POLRound != types.NoRound {
		out += fmt.Sprintf(" pol=%d:%s:%s", m.POLRound, s.blockName(m.POLBlock), s.formatBitmap("", m.POLPrevotes))
	}
	return out
}

func (s *scriptedDriver) formatBitmap(label string, b Bitmap) string {
	out := ""
	for i := range s.set.Len() {
		if b.Has(i) {
			out += keyName(s.set.At(i).Key)
		}
	}
	if out == "" {
		return ""
	}
	return label + out
}
