// Package clients_test runs one table of situations with the clients for Go, JavaScript and Python, and with the posnet
// command. Add a situation here unless it concerns the interface of one language.
package clients_test

import (
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// differences has the reason why a situation does not apply to a client, by the name of the client.
type differences map[string]string

var (
	realClockOnly = differences{goClient: "Go has no fake clock", command: "the command has no fake clock"}
	alwaysWaits   = differences{command: "the command always waits"}
	librariesOnly = differences{command: "it concerns the arguments and results of a library"}
	oneCall       = differences{command: "each command is a new client"}
)

var situations = []struct {
	name   string
	run    func(*fixture)
	except differences
}{
	{name: "forms of an address", run: formsOfAddress},
	{name: "invalid addresses", run: invalidAddresses},
	{name: "IPv6", run: ipv6},
	{name: "TLS", run: tls},
	{name: "path and query of a gateway", run: pathAndQuery},
	{name: "websocket under any path", run: anyWebsocketPath, except: differences{
		javaScript: "it always appends /ws", python: "it sends its requests with HTTP",
	}},
	{name: "list with a node that is down", run: listOfAddresses, except: differences{command: "--url names one node"}},
	{name: "list with two networks", run: twoNetworks, except: differences{command: "--url names one node"}},
	{name: "default from POSNET_URL", run: defaultAddress},
	{name: "default from POSNET_URLS", run: defaultAddresses, except: differences{command: "it finds the other nodes in their directory"}},
	{name: "user and password", run: password},
	{name: "refusals of a gateway", run: gatewayRefusals},
	{name: "502 during a payment", run: outageOfGateway},

	{name: "lost response", run: lostResponse},
	{name: "unknown outcome", run: unknownOutcome},
	{name: "reset under a client", run: resetUnderClient, except: oneCall},
	{name: "rejections", run: rejections},
	{name: "nodes without space", run: nodesWithoutSpace},
	{name: "equal payments at once", run: equalPayments},
	{name: "overdraft at once", run: concurrentOverdraft},
	{name: "payment before a loop has connected", run: paymentAfterLoopBegan, except: oneCall},

	{name: "concurrent: refused records", run: refusedAmongOthers, except: oneCall},
	{name: "concurrent: refused records without waiting", run: refusedAmongPooled, except: oneCall},
	{name: "concurrent: another program takes a nonce", run: rivalAmongOthers, except: oneCall},
	{name: "concurrent: canceled calls", run: canceledAmongOthers, except: differences{
		python: "a call cannot be canceled", command: "each command is a new client",
	}},
	{name: "concurrent: lost response", run: lostResponseAmongOthers, except: oneCall},
	{name: "concurrent: lost request", run: lostRequestAmongOthers, except: oneCall},
	{name: "concurrent: revert", run: revertAmongOthers, except: oneCall},

	{name: "revert under a client", run: revertUnderClient, except: oneCall},
	{name: "revert during a payment", run: revertDuringPayment},
	{name: "revert with queued payments", run: revertWithQueue, except: oneCall},
	{name: "revert just before a record is sent", run: revertBeforeMerge, except: oneCall},
	{name: "reset just before a mint is sent", run: resetBeforeMerge, except: oneCall},
	{name: "revert before resolve", run: resolveAcrossRevert, except: alwaysWaits},
	{name: "revert under a follower", run: revertUnderFollower, except: oneCall},

	{name: "bookmark: none yet", run: firstRunWithoutBookmark, except: librariesOnly},
	{name: "bookmark: each item once", run: resumeAtEachItem, except: librariesOnly},
	{name: "bookmark: revert and reset", run: resumeOnOtherChain, except: librariesOnly},
	{name: "bookmark: of a release", run: resumeAtReleasedBookmarks, except: librariesOnly},
	{name: "bookmark: damaged", run: damagedBookmarks, except: librariesOnly},
	{name: "bookmark: white space", run: bookmarksWithWhiteSpace, except: librariesOnly},
	{name: "bookmark: revert that keeps its block", run: resumeAfterHarmlessRevert, except: librariesOnly},
	{name: "bookmark: restored copy", run: resumeOnRestoredCopy, except: librariesOnly},
	{name: "bookmark: shorter copy of two nodes", run: resumeOnShorterCopy, except: librariesOnly},
	{name: "bookmark: restore under a follower", run: restoreUnderFollower, except: oneCall},
	{name: "bookmark: lagging node", run: resumeOnLaggingNode, except: librariesOnly},
	{name: "bookmark: pruned block", run: resumeAfterPrunedBlock, except: librariesOnly},
	{name: "bookmark: node without hashes", run: resumeOnNodeWithoutHashes, except: librariesOnly},
	{name: "bookmark: start at the next block", run: bookmarkOfStart, except: differences{
		goClient: "it begins at a height", python: "it begins at a height", command: "it has no bookmarks",
	}},

	{name: "backfill: a read waits", run: readDuringBackfill},
	{name: "backfill: a read times out", run: timeoutDuringBackfill, except: differences{command: "it waits for a minute"}},
	{name: "backfill: a loop waits", run: followDuringBackfill, except: librariesOnly},
	{name: "backfill: another node has the block", run: otherNodeDuringBackfill, except: differences{command: "--url names one node"}},
	{name: "backfill: another node has pruned it", run: prunedNodeDuringBackfill, except: differences{command: "--url names one node"}},
	{name: "backfill: whole history", run: historyDuringBackfill, except: differences{
		goClient: "it returns pages", javaScript: "it returns pages", command: "it prints a page with a note",
	}},
	{name: "backfill: record by id", run: recordDuringBackfill, except: differences{
		goClient: "it returns the node's 404", javaScript: "it returns the node's 404", command: "it prints the node's 404",
	}},
	{name: "backfill: payment", run: paymentDuringBackfill},
	{name: "backfill: resolve", run: resolveDuringBackfill, except: alwaysWaits},

	{name: "pruning: advice of loops", run: followAdviceOfLoops, except: librariesOnly},
	{name: "pruning: advice of the whole history", run: followAdviceOfHistory, except: differences{
		goClient: "it returns pages", javaScript: "it returns pages", command: "it prints a page with a note",
	}},

	{name: "arguments: null", run: nullArguments, except: librariesOnly},
	{name: "arguments: oversized", run: oversizedArguments, except: librariesOnly},
	{name: "arguments: private key", run: printedKey, except: librariesOnly},

	{name: "times: records survive a float64", run: timesSurviveFloat},
	{name: "times: a stored record survives a float64", run: pendingSurvivesStore, except: alwaysWaits},
	{name: "times: stored records of a release", run: resolveReleasedPayments},
	{name: "times: resolve with a wrong signature", run: resolveWithWrongSignature},
	{name: "times: equal mints with late responses", run: equalMintsWithLateResponses},
	{name: "times: a node hands out those of mints", run: mintsUseOfferedTimes},
	{name: "times: those of signed records are scattered", run: signedTimesAreScattered},
	{name: "times: equal payments of several programs", run: equalPaymentsOfPrograms},

	{name: "expiry: lost mint", run: expiredMint},
	{name: "expiry: none in protocol version 0", run: oldMintWithoutExpiry},
	{name: "expiry: pruned blocks", run: expiredMintAfterPruning},
	{name: "expiry: backfill", run: expiredMintDuringBackfill},
	{name: "expiry: another node has the blocks", run: expiredMintWithOtherNode, except: differences{command: "--url names one node"}},

	{name: "clock behind", run: wrongClock{shift: 8 * time.Hour}.run},
	{name: "clock ahead", run: wrongClock{shift: -8 * time.Hour}.run},
	{name: "refused time", run: refusedTime},
	{name: "clocks set back", run: clocksSetBack},
	{name: "frozen clock", run: frozenClock, except: realClockOnly},

	{name: "no waiting: one block", run: oneBlock, except: alwaysWaits},
	{name: "no waiting: overdraft", run: pooledOverdraft, except: alwaysWaits},
	{name: "no waiting: fund and spend", run: fundAndSpend, except: alwaysWaits},
	{name: "no waiting: funds that a block takes", run: fundsDuringBlock, except: alwaysWaits},
	{name: "no waiting: payment to oneself", run: pooledSelfPayment, except: alwaysWaits},
	{name: "no waiting: lost response", run: pooledAfterLostResponse, except: alwaysWaits},
	{name: "no waiting: lost pool", run: lostPool, except: alwaysWaits},
}

func TestSituations(t *testing.T) {
	suitetest.FullOnly(t, "four clients in three languages")
	suitetest.DependOnSources(t)

	for name, start := range adapters {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			adapter := start(t)
			shared := inprocess.Start(t, newDesign(t, 2), 0)

			for i, s := range situations {
				if s.except[name] == "" {
					t.Run(s.name, func(t *testing.T) { s.run(newFixture(t, name, adapter, shared, i)) })
				}
			}
		})
	}
}

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "posnet-clients-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)

	if err := trustTestServers(filepath.Join(dir, "certificate.pem")); err != nil {
		panic(err)
	}
	m.Run()
}

// trustTestServers makes this process and its children accept the certificate that all servers of httptest share.
func trustTestServers(file string) error {
	server := httptest.NewTLSServer(nil)
	defer server.Close()

	os.Setenv("SSL_CERT_FILE", file)
	os.Setenv("NODE_EXTRA_CA_CERTS", file)

	return os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600)
}
