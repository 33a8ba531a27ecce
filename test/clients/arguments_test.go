package clients_test

import (
	"regexp"
	"strings"
	"time"
)

func nullArguments(f *fixture) {
	f.expect(opened, request{Op: "open", Addresses: []string{f.address()}, Nulls: true})

	payment := f.transfer(1)
	payment.Nulls = true
	f.expect(committed, payment)
	f.expect(committed, request{Op: "first", Topic: "records", Nulls: true})
	f.expectIncome(1)
}

// A node responds to the smaller size. At the larger one it closes the connection, which a client must not take for an outage.
func oversizedArguments(f *fixture) {
	for _, size := range []int{100_000, 20_000_000} {
		huge := strings.Repeat("z", size)
		f.open(f.address())

		for _, c := range []struct {
			nameOrLimit string
			request     request
		}{
			{"data", request{Op: "transfer", Key: f.payer, Receiver: "dev1", Amount: 1, Data: huge}},
			{"account", request{Op: "transfer", Key: f.payer, Receiver: huge, Amount: 1}},
			{"bookmark", resuming("records", huge)},
			{"validator|16384|4194304", request{Op: "first", Topic: "events", Validator: huge}},
			{"address|URL", opening(time.Second, "127.0.0.1:"+huge[:100_000])},
		} {
			got := f.call(c.request)[0]
			isExplained := regexp.MustCompile(c.nameOrLimit).MatchString(got.Text)
			if got.State != failed || !isExplained || strings.Contains(got.Text, huge[:1000]) {
				f.Errorf("%s of %d bytes is %s, with a text of %d bytes: %.900s", c.nameOrLimit, size, got.State, len(got.Text), got.Text)
			}
		}
	}
}

func printedKey(f *fixture) {
	const part = "5ec2e75ec2e70123"

	f.open(f.address())
	if got := f.expect(failed, request{Op: "print", Secret: strings.Repeat(part, 4)})[0]; strings.Contains(got.Text, part) {
		f.Errorf("the private key is shown: %s", got.Text)
	}
}
