package recordkinds_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fieldsWithoutHistory are the only fields whose keys do not find the record in their history, as docs/api.md says.
var fieldsWithoutHistory = []string{
	"stake.VRFKey",        // no account
	"entry.Validator",     // only the host of the guest
	"signers.Certificate", // each block has this record
	"signers.Excused",     // likewise
}

// accounts returns the accounts that the record names, or whose balance it changes.
func (e example) accounts() []types.Account {
	accounts := slices.Clone(e.changed)

	var visit func(path string, v reflect.Value)
	visit = func(path string, v reflect.Value) {
		if v.IsZero() || !v.CanInterface() || slices.Contains(fieldsWithoutHistory, path) {
			return
		}

		switch value := v.Interface().(type) {
		case types.Account:
			accounts = append(accounts, value)
			return
		case types.PublicKey:
			accounts = append(accounts, types.KeyedAccount(value))
			return
		}

		switch v.Kind() {
		case reflect.Pointer:
			visit(path, v.Elem())
		case reflect.Struct:
			for field, value := range v.Fields() {
				visit(path+"."+field.Name, value)
			}
		case reflect.Slice, reflect.Array:
			for _, element := range v.Seq2() {
				visit(path, element)
			}
		}
	}
	visit(e.Type.String(), reflect.ValueOf(e.Record))

	slices.SortFunc(accounts, func(a, b types.Account) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(accounts)
}

func (e example) isIn(records []message.CommittedRecord) bool {
	return slices.ContainsFunc(records, func(r message.CommittedRecord) bool { return r.ID == e.ID() })
}

func checkHistory(t *testing.T, examples []example) {
	for _, e := range examples {
		c, err := client.Dial(t.Context(), e.node.Addresses().API, client.Options{})
		must(t, err)
		t.Cleanup(c.Close)

		for _, account := range e.accounts() {
			history, err := c.History(t.Context(), account, client.HistoryArgs{Limit: message.MaxHistory})
			must(t, err)

			if !e.isIn(history.Records) {
				t.Errorf("the history of %s lacks %v: edit node/chain/accountfilter", account, e)
			}
		}
	}
}

func checkSubscription(t *testing.T, examples []example) {
	const subscribe = `{"op":"subscribe","args":{"topics":["records"],"from":%d,"account":%q}}`

	for _, e := range examples {
		for _, account := range e.accounts() {
			socket := rawsocket.Dial(t, e.node.Addresses().API)
			if got := socket.RoundTrip(fmt.Sprintf(subscribe, e.height, account)); !strings.Contains(got, `"status":200`) {
				t.Fatalf("subscribe: %s", got)
			}

			var event message.Event
			must(t, json.Unmarshal([]byte(socket.Receive()), &event))

			if !e.isIn(event.Records.Records) {
				t.Errorf("a subscription to %s lacks %v: edit node/chain/accountfilter", account, e)
			}
		}
	}
}

// The row of a record shows its type, its accounts, and its amount if it changes a balance.
func checkHistoryCommand(t *testing.T, examples []example) {
	const typeColumn, fromColumn, toColumn, amountColumn = "TYPE", "FROM", "TO", "AMOUNT"

	for _, variable := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} { // the command reads the keys of the user
		t.Setenv(variable, t.TempDir())
	}

	for _, e := range examples {
		accounts := e.accounts()
		if len(accounts) == 0 {
			continue
		}

		row := historyRow(t, e, accounts[0])
		parties := slices.DeleteFunc([]string{row[fromColumn], row[toColumn]}, func(cell string) bool { return cell == "-" })

		kinds := []string{e.Type.String()}
		if e.Type == types.StakeChange {
			kinds = append(kinds, "join", "removal", "commission", "maintenance")
		}

		switch {
		case row == nil:
			t.Errorf("posnet history %s lacks %v", accounts[0], e)
		case !slices.Contains(kinds, row[typeColumn]) || len(slices.Compact(parties)) != len(accounts):
			t.Errorf("%v has the accounts %v, but posnet history prints %v: edit parties in internal/cli/wallet",
				e, accounts, row)
		case len(e.changed) > 0 && row[amountColumn] == "-":
			t.Errorf("%v changes a balance, but posnet history prints %v: edit formatAmount in internal/cli/wallet", e, row)
		}
	}
}

// historyRow runs posnet history, and returns the cells of the row of a record by their heading, or nil.
func historyRow(t *testing.T, e example, account types.Account) map[string]string {
	var output strings.Builder
	command := wallet.NewHistory(&endpoint.Flags{})
	command.SetOut(&output)
	command.SetArgs([]string{account.String(), "--url", e.node.Addresses().API, "--limit", fmt.Sprint(message.MaxHistory)})
	must(t, command.ExecuteContext(t.Context()))

	lines := strings.Split(output.String(), "\n")
	index := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, e.ID().String()) })
	if index < 0 {
		return nil
	}

	row := map[string]string{}
	for _, heading := range strings.Fields(lines[0]) {
		cell := []rune(lines[index] + strings.Repeat(" ", len(lines[0])))[strings.Index(lines[0], heading):]
		row[heading], _, _ = strings.Cut(string(cell), "  ")
	}

	return row
}
