package fairness

import (
	"github.com/posnet/posnet/node/lottery/audit"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ToMessage converts a report about the heights from 1 to the form of the client API. name
// returns the names of validators.
func ToMessage(r audit.Report, name func(types.PublicKey) string) message.Fairness {
	out := message.Fairness{
		FromHeight: 1, Draws: r.Draws, PValue: r.LifetimePValue, Fair: r.Fair,
		Significance: audit.Significance, Confidence: audit.Confidence,
		GoodnessOfFit: message.TestResult(r.Fit), Uniformity: message.TestResult(r.Uniformity), Serial: message.TestResult(r.Serial),
		Others: statsMessage(r.Others), Participants: []message.ParticipantStats{},
		GuestsFrom: r.GuestsFrom, GuestsOmittedUntil: r.GuestsOmittedUntil,
	}
	for _, t := range r.Participants {
		row := statsMessage(t)
		key := types.PublicKey(t.ID)
		row.Key, row.Name = &key, name(key)
		out.Participants = append(out.Participants, row)
	}

	for _, g := range r.Guests {
		out.Guests = append(out.Guests, message.GuestStats{
			Session: g.ID, Balance: g.Weight, Left: g.Left,
			Heights: g.Heights, Expected: g.Expected, Observed: g.Observed, Won: g.Won,
		})
	}

	return out
}

func statsMessage(t audit.ParticipantStats) message.ParticipantStats {
	return message.ParticipantStats{
		Heights: t.Heights, Expected: t.Expected, Observed: t.Observed, ConfidenceLow: t.Low, ConfidenceHigh: t.High, Won: t.Won, Missed: t.Missed,
	}
}
