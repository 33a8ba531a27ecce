package rounds

import (
	"context"
	"log/slog"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

func (r *Recorder) isDebugging() bool {
	return r.config.Logger.Enabled(context.Background(), slog.LevelDebug)
}

// logMessage logs a message when it enters the trace.
func (r *Recorder) logMessage(validators *types.ValidatorSet, s signed, e entry) {
	signer, _ := validators.ByKey(s.signer)
	fields := []any{"height", s.height, "round", s.round, "validator", signer.Name}

	if s.kind != kindPass {
		fields = append(fields, "block", blockName(s.block))
	}
	if s.validRound != types.NoRound {
		fields = append(fields, "validRound", s.validRound)
	}
	if e.isRelayed {
		fields = append(fields, "relayed", true)
	}

	verb := " received"
	if s.signer == r.config.Self && !e.isRelayed {
		verb = " signed"
	}
	r.config.Logger.Debug(s.kind.String()+verb, fields...)
}

func blockName(block types.Hash) string {
	if block.IsZero() {
		return "nil"
	}
	return block.Short()
}

// debugLines collects lines while the recorder is locked, so that a slow log holds up no connection.
type debugLines []debugLine

type debugLine struct {
	text   string
	fields []any
}

func (l *debugLines) add(text string, height uint64, round uint32, fields ...any) {
	*l = append(*l, debugLine{text, append([]any{"height", height, "round", round}, fields...)})
}

func (l debugLines) write(logger *slog.Logger) {
	for _, line := range l {
		logger.Debug(line.text, line.fields...)
	}
}

// addRoundStart logs the current round, and why the previous one has failed. previous is nil in the first round.
func (l *debugLines) addRoundStart(v *view, previous *round) {
	if previous != nil {
		if failed, ok := v.find(previous.number); ok {
			out := v.report(failed)
			l.add("round failed", v.number, out.Round, "proposer", out.Proposer, "reason", out.Reason, "message", out.Message)
		}
	}

	fields := []any{"proposer", v.name(v.current.proposer)}
	if !v.current.lockedBlock.IsZero() {
		fields = append(fields, "lockedBlock", v.current.lockedBlock.Short(), "lockedRound", v.current.lockedRound)
	}
	l.add("round started", v.number, v.current.number, fields...)
}

// addTransition logs timeouts, and why the node votes nil.
func (l *debugLines) addTransition(h *height, t consensus.Transition) {
	var vote types.VoteKind
	var ended consensus.Step

	switch t.Kind {
	case consensus.Prevoted:
		vote, ended = types.Prevote, consensus.StepPropose
	case consensus.Precommitted:
		vote, ended = types.Precommit, consensus.StepPrevote
	case consensus.PrecommitTimedOut:
		l.add("timeout", h.number, t.Round, "step", consensus.StepPrecommit.String())
		return
	default:
		return
	}

	if t.Cause == consensus.Timeout {
		l.add("timeout", h.number, t.Round, "step", ended.String())
	}
	if t.Cause != consensus.ValidBlock {
		l.add("choosing nil", h.number, t.Round, "vote", vote.String(), "reason", nilReasons[t.Cause])
	}
}
