package releasetest

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// As in writers/waiting.sh.
const waitingDeposit = 1_900_000

func (f *fixture) reportedStaking() message.Staking {
	var reported struct{ Response message.Staking }
	f.decode("reported/node/staking.json", &reported)

	return reported.Response
}

func (f *fixture) reportedEvents(report string) []message.ChainEvent {
	var reported struct{ Response message.EventPage }
	f.decode("reported/node/"+report+".json", &reported)
	if page := reported.Response; page.Next != "" || !page.Index.Complete {
		f.Fatalf("the report %s is incomplete: %+v", report, page)
	}

	return reported.Response.Events
}

func (f *fixture) checkKinds(events []message.ChainEvent, want ...message.EventKind) {
	f.Helper()

	if !slices.EqualFunc(events, want, func(e message.ChainEvent, kind message.EventKind) bool { return e.Kind == kind }) {
		f.Fatalf("the events are %+v, want the kinds %v", events, want)
	}
}

func (f *fixture) checkWaitsForCarol(s message.Staking) {
	f.Helper()

	if s.EpochDelay == 0 || !slices.Equal(s.Awaited, []string{"carol"}) || f.validator(s, "carol").PendingStake != waitingDeposit {
		f.Fatalf("the deposit does not wait for carol: %+v", s)
	}
}

// TestReports compares these reports with those of this tree.
func TestFixtureHasASlashAndAWaitingDeposit(t *testing.T) {
	forEachFixture(t, []string{waitingKind}, func(f *fixture) {
		if f.genesis.Version() < 3 {
			f.Errorf("the protocol version is %d, want at least 3", f.genesis.Version())
		}

		staking := f.reportedStaking()
		f.checkWaitsForCarol(staking)
		f.checkKinds(f.reportedEvents("events-dev1"), message.EventDeposit)

		events := f.reportedEvents("events-dev2")
		f.checkKinds(events, message.EventDeposit, message.EventBond, message.EventSlash)
		if slash := events[2]; slash.Reason != message.ReasonDoubleSign || slash.Loss == 0 || slash.Amount != staking.Totals.Burned {
			f.Errorf("the slash is %+v, and the totals are %+v", slash, staking.Totals)
		}
	})
}

func TestWaitingDepositTakesEffect(t *testing.T) {
	forEachFixture(t, []string{waitingKind}, func(f *fixture) {
		before := f.reportedStaking()
		start := f.connect("alice", "bob", "carol")

		// Blocks alone do not end the wait.
		start("bob")
		c := f.dial(start("alice"), f.status.Height+f.status.Params.Staking.EpochBlocks)
		waiting, err := c.Staking(f.Context())
		f.must(err)
		f.checkWaitsForCarol(waiting)

		start("carol")
		await.NoError(f, "carol votes with the deposit", func() error {
			now, err := c.Staking(f.Context())
			if err == nil && f.validator(now, "carol").EffectiveStake < f.validator(before, "carol").EffectiveStake+waitingDeposit {
				return fmt.Errorf("the state is %+v", now)
			}
			return err
		})

		f.checkSameNetwork(c)
		f.checkBanStays(c, f.validator(before, "dave"))
		f.checkBondFollowsDeposit(c, waiting.Head)
	})
}

// checkBondFollowsDeposit reads one event that the release has stored, and one that this tree has.
func (f *fixture) checkBondFollowsDeposit(c *client.Client, waitedUntil uint64) {
	deposit := f.reportedEvents("events-dev1")[0]
	page, err := c.Events(f.Context(), message.EventQuery{EventFilter: message.EventFilter{Account: deposit.Account}})
	f.must(err)

	f.checkKinds(page.Events, message.EventDeposit, message.EventBond)
	if !reflect.DeepEqual(page.Events[0], deposit) {
		f.Errorf("the deposit is %+v, and the release reported %+v", page.Events[0], deposit)
	}
	if bond := page.Events[1]; bond.Amount != waitingDeposit || bond.Height <= waitedUntil {
		f.Errorf("the bond is %+v, want %d tokens after height %d", bond, waitingDeposit, waitedUntil)
	}
}

// connect makes validators peers of each other. Its result starts one of them, and returns the address of its API.
func (f *fixture) connect(validators ...string) (start func(validator string) string) {
	ports := f.ports(len(validators))

	var peers []config.Peer
	for i, name := range validators {
		peers = append(peers, config.Peer{Name: name, Key: f.keys(name).Sign.Public(), Address: ports.Address(i)})
	}

	return func(validator string) string {
		self := slices.Index(validators, validator)

		return f.startNode(validator, func(c *config.Config) {
			c.Listen.P2P = peers[self].Address
			c.Peers = slices.Delete(slices.Clone(peers), self, self+1)
			c.Consensus.MinBlockInterval = config.Duration(100 * time.Millisecond)
		})
	}
}
