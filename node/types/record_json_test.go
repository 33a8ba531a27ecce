package types

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func sameRecord(a, b *Record) bool { return reflect.DeepEqual(a, b) }

func TestRecordJSONRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := genRecord.Draw(t, "record")
		text, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		var back Record
		if err := json.Unmarshal(text, &back); err != nil || !sameRecord(r, &back) {
			t.Fatalf("%s reads as %+v, %v; want %+v", text, back, err, r)
		}
	})
}

// A node accepts the records that it returns.
func TestRecordViewRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := genRecord.Draw(t, "record")
		v := RecordView{Record: r, WithID: rapid.Bool().Draw(t, "with id"), WithTime: rapid.Bool().Draw(t, "with time")}
		if rapid.Bool().Draw(t, "first") {
			v.PrevRecordID = genBytes32(t, "prev")
		}
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		var back Record
		if err := json.Unmarshal(text, &back); err != nil || !sameRecord(r, &back) {
			t.Fatalf("%s reads as %+v, %v; want %+v", text, back, err, r)
		}
		if bytes.Contains(text, []byte(`"id"`)) != v.WithID {
			t.Fatalf("id shown against the wish: %s", text)
		}
	})
}

const (
	uuidA       = "bc70b89d-4521-454c-bebc-6c2456074bf2"
	keyA        = "8a88e3dd7409f195fd52db2d3cba5d72ca6709bf1d94121bf3748801b40f6f5c"
	genesisUUID = "00000000-0000-0000-0000-000000000000"
	sigA        = "00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
)

func TestRecordView(t *testing.T) {
	r := &Record{Type: Transfer, Time: 1_500_000_000, Sender: Genesis, Receiver: mustAccount(uuidA), Amount: 10000}
	text, err := json.Marshal(RecordView{Record: r.Finalize()})
	want := `{"sender":"` + genesisUUID + `","receiver":"` + uuidA + `","amount":10000,"t":1.5,"prev_hash":null}`
	if err != nil || string(text) != want {
		t.Errorf("encoded as %s, want %s, %v", text, want, err)
	}
	text, err = json.Marshal(RecordView{Record: r, WithTime: true})
	want = strings.TrimSuffix(want, "}") + `,"time":"1.500000000"}`
	if err != nil || string(text) != want {
		t.Errorf("encoded as %s, want %s, %v", text, want, err)
	}
}

func mustAccount(text string) Account {
	a, err := ParseAccount(text)
	if err != nil {
		panic(err)
	}
	return a
}

// An open record without t is not finalized. All others are.
func TestRecordJSONFinalizes(t *testing.T) {
	var r Record
	text := ` { "amount" : 10 , "receiver" : "` + strings.ToUpper(uuidA) + `" , "sender" : "` + genesisUUID + `" } `
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		t.Fatal(err)
	}
	if r.Raw() != nil || !r.ID().IsZero() || !r.IsMint() || r.Receiver.String() != uuidA {
		t.Errorf("an open record without t is %+v", r)
	}
	r.Time = 7
	if r.Finalize(); r.Raw() == nil {
		t.Error("not sealed")
	}
	for _, stamp := range []string{"0", "12.000000001"} {
		var r, back Record
		if err := json.Unmarshal([]byte(`{"sender":"`+genesisUUID+`","receiver":"`+uuidA+`","amount":10,"t":`+stamp+`}`), &r); err != nil || r.Raw() == nil {
			t.Fatalf("with t it is sealed: %v", err)
		}
		text, _ := json.Marshal(&r)
		if err := json.Unmarshal(text, &back); err != nil || !sameRecord(&r, &back) {
			t.Errorf("%s decodes as %+v", text, back)
		}
	}
}

// The record does not share the input buffer, which callers reuse.
func TestRecordJSONDoesNotRetainInput(t *testing.T) {
	r := (&Record{Type: StakeChange, Name: "alice", Validator: testKeys[1].Public(), Stake: 5}).Sign(testNetwork, testKeys[0])
	text, _ := json.Marshal(r)
	var got Record
	if err := got.UnmarshalJSON(text); err != nil {
		t.Fatal(err)
	}
	clear(text)
	if !sameRecord(r, &got) {
		t.Errorf("the record changed with the text: %+v", got)
	}
}

// transferJSON returns the JSON of a transfer with changed members. The value "-" removes a
// member.
func transferJSON(changes ...string) string {
	names := []string{"sender", "receiver", "amount"}
	values := map[string]string{"sender": quoted(genesisUUID), "receiver": quoted(uuidA), "amount": "10"}
	for i := 0; i < len(changes); i += 2 {
		if _, ok := values[changes[i]]; !ok {
			names = append(names, changes[i])
		}
		values[changes[i]] = changes[i+1]
	}
	var members []string
	for _, n := range names {
		if values[n] != "-" {
			members = append(members, quoted(n)+":"+values[n])
		}
	}
	return "{" + strings.Join(members, ",") + "}"
}

func quoted(s string) string { return `"` + s + `"` }

// signedTransferJSON is transferJSON for a keyed sender.
func signedTransferJSON(changes ...string) string {
	return transferJSON(append([]string{"sender", quoted(keyA), "nonce", "0", "signature", quoted(sigA), "t", "1"}, changes...)...)
}

const (
	wantIntegerFrom1 = "it must be an integer from 1 to 9007199254740991"
	wantIntegerFrom0 = "it must be an integer from 0 to 9007199254740991"
	wantTime         = "it must be seconds since 1970 as a plain JSON number, not negative, with at most nine decimals"
	wantAccount      = "is not an account: it must be an ed25519 public key (64 hex digits) or a UUID (8-4-4-4-12 hex digits)"
	wantRecordType   = `it must be "transfer", "reading", "stake", "entry" or "leave", or with staking "delegate", "undelegate" or "unjail"`
)

var invalidRecords = []struct{ text, want string }{
	{transferJSON("amount", "-5"), "amount is -5: " + wantIntegerFrom1},
	{transferJSON("amount", "0"), "amount is 0: " + wantIntegerFrom1},
	{transferJSON("amount", "-0"), "amount is -0: " + wantIntegerFrom1},
	{transferJSON("amount", "1.5"), "amount is 1.5, written with a fraction or an exponent: " + wantIntegerFrom1},
	{transferJSON("amount", "1.0"), "amount is 1.0, written with a fraction or an exponent: " + wantIntegerFrom1},
	{transferJSON("amount", "1e3"), "amount is 1e3, written with a fraction or an exponent: " + wantIntegerFrom1},
	{transferJSON("amount", "1E+400"), "amount is 1E+400, written with a fraction or an exponent: " + wantIntegerFrom1},
	{transferJSON("amount", "9007199254740992"), "amount is 9007199254740992: " + wantIntegerFrom1},
	{transferJSON("amount", "18446744073709551617"), "amount is 18446744073709551617: " + wantIntegerFrom1},
	{transferJSON("amount", strings.Repeat("9", 100)), "amount is " + strings.Repeat("9", 64) + "…: " + wantIntegerFrom1},
	{transferJSON("amount", `"10"`), `amount is "10": ` + wantIntegerFrom1},
	{transferJSON("amount", "null"), "amount is null: " + wantIntegerFrom1},
	{transferJSON("amount", "true"), "amount is true: " + wantIntegerFrom1},
	{transferJSON("amount", "[1, 2]"), "amount is [1, 2]: " + wantIntegerFrom1},
	{transferJSON("amount", `{"of": 3}`), `amount is {"of": 3}: ` + wantIntegerFrom1},
	{transferJSON("amount", "-"), "amount is missing: " + wantIntegerFrom1},
	{transferJSON("sender", "-"), "sender is missing"},
	{transferJSON("sender", "null"), "sender is null: it must be a string"},
	{transferJSON("sender", "7"), "sender is 7: it must be a string"},
	{transferJSON("sender", `["a"]`), `sender is ["a"]: it must be a string`},
	{transferJSON("sender", `""`), `sender is invalid: "" ` + wantAccount},
	{transferJSON("sender", `"GENESIS"`), `sender is invalid: "GENESIS" ` + wantAccount},
	{transferJSON("receiver", quoted("g"+keyA[1:])), `receiver is invalid: "g` + keyA[1:] + `" ` + wantAccount},
	{transferJSON("receiver", quoted(strings.Repeat("x", 1000))), `receiver is invalid: "` + strings.Repeat("x", 64) + `…" ` + wantAccount},
	{transferJSON("receiver", quoted("{"+uuidA[1:])), `receiver is invalid: "{` + uuidA[1:] + `" ` + wantAccount},
	{transferJSON("receiver", quoted(genesisUUID)), "receiver is GENESIS (" + genesisUUID + "), which cannot receive tokens"},
	{transferJSON("t", "-1"), "t is -1: " + wantTime},
	{transferJSON("t", "1e9"), "t is 1e9: " + wantTime},
	{transferJSON("t", "1.0000000001"), "t is 1.0000000001: " + wantTime},
	{transferJSON("t", "9223372037"), "t is 9223372037: " + wantTime},
	{
		transferJSON("t", `"1e3"`),
		`t is "1e3": it must be seconds since 1970 with at most nine decimals, such as "1700000000.5"`,
	},
	{transferJSON("t", "null"), "t is null: " + wantTime},
	{transferJSON("nonce", "1"), "nonce is not allowed: only signed records have one"},
	{transferJSON("signature", quoted(sigA)), "signature is not allowed: an open account has no key"},
	{transferJSON("bpm", "60"), "bpm is not allowed: a transfer has none"},
	{transferJSON("stake", "0"), "stake is not allowed: a transfer has none"},
	{transferJSON("memo", `"hi"`), `is not a record: unknown field "memo"`},
	{transferJSON("Amount", "10"), `is not a record: unknown field "Amount"`},
	{transferJSON("", "1"), `is not a record: unknown field ""`},
	{transferJSON(strings.Repeat("x", 100), "1"), `is not a record: unknown field "` + strings.Repeat("x", 64) + `…"`},
	{transferJSON("type", `"mint"`), `type is "mint": ` + wantRecordType},
	{transferJSON("type", `"type 0"`), `type is "type 0": ` + wantRecordType},
	{transferJSON("type", `""`), `type is "": ` + wantRecordType},
	{transferJSON("type", "1"), "type is 1: " + wantRecordType},
	{transferJSON("type", "null"), "type is null: " + wantRecordType},
	{transferJSON("type", `"reading"`), "author is missing"},
	{signedTransferJSON("nonce", "-"), "nonce is missing: " + wantIntegerFrom0},
	{signedTransferJSON("nonce", "-1"), "nonce is -1: " + wantIntegerFrom0},
	{signedTransferJSON("nonce", "null"), "nonce is null: " + wantIntegerFrom0},
	{signedTransferJSON("signature", "-"), "signature is missing"},
	{signedTransferJSON("signature", quoted(sigA[1:])), "signature is invalid: signature has 127 characters: it must have 128 hex digits"},
	{signedTransferJSON("signature", quoted(sigA+"0")), "signature is invalid: signature has 129 characters: it must have 128 hex digits"},
	{signedTransferJSON("signature", quoted("x"+sigA[1:])), `signature is invalid: signature "x` + sigA[1:] + `" is not hexadecimal: use the digits 0-9 and a-f`},
	{signedTransferJSON("signature", "5"), "signature is 5: it must be a string"},
	{signedTransferJSON("t", "-"), "t is missing: a signed record must have a time in seconds since 1970"},
	{`{"type":"reading","author":"` + genesisUUID + `","bpm":5}`, "author is GENESIS (" + genesisUUID + "), which cannot have readings"},
	{`{"type":"reading","author":"` + uuidA + `","bpm":-1}`, "bpm is -1: " + wantIntegerFrom0},
	{`{"type":"reading","author":"` + uuidA + `","bpm":5,"amount":1}`, "amount is not allowed: a reading has none"},
	{`{"type":"stake","validator":"` + keyA + `","vrfKey":"` + keyA[2:] + `","name":"a","stake":1}`, "vrfKey is invalid: public key has 62 characters: it must have 64 hex digits"},
	{`{"type":"stake","validator":"` + keyA + `","vrfKey":"` + keyA + `","name":"Ä b","stake":1,"nonce":0,"signature":"` + sigA + `","t":1}`, `name is "Ä b": it must have 1 to 63 lower-case letters, digits or hyphens`},
	{`{"type":"stake","validator":"` + keyA + `","vrfKey":"` + keyA + `","name":"","stake":1,"nonce":0,"signature":"` + sigA + `","t":1}`, `name is "": it must have 1 to 63 lower-case letters, digits or hyphens`},
	{`{"type":"entry","session":"` + keyA + `","validator":"` + keyA + `","balance":0,"bpm":5}`, "balance is 0: " + wantIntegerFrom1},
	{`{"type":"leave"}`, "session is missing"},
	{`{"type":"leave","session":"` + keyA + `","validator":"` + keyA + `"}`, "validator is not allowed: a leave has none"},
	{transferJSON() + "x", "is not a record: invalid character 'x' after top-level value"},
	{transferJSON() + transferJSON(), "is not a record: invalid character '{' after top-level value"},
	{strings.Replace(transferJSON(), ",", ",,", 1), "is not a record: invalid character ',' looking for beginning of object key string"},
	{strings.TrimSuffix(transferJSON(), "}") + ",}", "is not a record: invalid character '}' looking for beginning of object key string"},
	{strings.TrimSuffix(transferJSON(), "}"), "is not a record: unexpected end of JSON input"},
	{transferJSON("amount", "07"), "is not a record: invalid character '7' after object key:value pair"},
	{transferJSON("amount", "0x7"), "is not a record: invalid character 'x' after object key:value pair"},
	{transferJSON("amount", "+7"), "is not a record: invalid character '+' looking for beginning of value"},
	{transferJSON("amount", "NaN"), "is not a record: invalid character 'N' looking for beginning of value"},
	{transferJSON("sender", "\"a\nb\""), `sender is not a valid JSON string: invalid character '\n' in string`},
	{transferJSON("sender", `"\x"`), "sender is not a valid JSON string: invalid escape sequence `\\x` in string"},
	{transferJSON("amount", "[1"), "is not a record: invalid character '}' after array element"},
	{"", "is not a record: unexpected end of JSON input"},
	{"null", "is not a record: it must be a JSON object, not null"},
	{" [1] ", "is not a record: it must be a JSON object, not [1]"},
	{`"text"`, `is not a record: it must be a JSON object, not "text"`},
	{"7", "is not a record: it must be a JSON object, not 7"},
	{"{}", "sender is missing"},
	{`{"sender":"a","sender":"b"}`, "sender is duplicated"},
	{`{"sender":null,"sender":null}`, "sender is duplicated"},
	{transferJSON("id", "1", `\u0069d`, "2"), "id is duplicated"},
}

func TestInvalidRecordJSON(t *testing.T) {
	for _, c := range invalidRecords {
		var r Record
		if err := r.UnmarshalJSON([]byte(c.text)); err == nil || err.Error() != c.want {
			t.Errorf("%s\n got %v\nwant %v", c.text, err, c.want)
		}
		var field *FieldError
		if err := r.UnmarshalJSON([]byte(c.text)); errors.As(err, &field) == strings.HasPrefix(c.want, "is not a record") {
			t.Errorf("%s: %v is a *FieldError: %v", c.text, err, field != nil)
		}
	}
}

func TestValidRecordJSON(t *testing.T) {
	for _, text := range []string{
		transferJSON(), signedTransferJSON(), transferJSON("amount", "9007199254740991"), transferJSON("type", `"transfer"`), transferJSON("type", `"\u0074ransfer"`),
		transferJSON("sender", quoted(`\u0062`+uuidA[1:])), transferJSON("nonce", "null", "signature", "null", "bpm", "null"),
		transferJSON("prev_hash", "null", "id", `["anything"]`, "t", "0"), transferJSON("t", "9223372036.854775807"),
		signedTransferJSON("prev_hash", `{"a":{"b":[1,"}"]}}`), strings.ReplaceAll(transferJSON(), ",", " ,\r\n\t"),
	} {
		var r Record
		if err := r.UnmarshalJSON([]byte(text)); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// referenceCheckRecord is a simple second implementation with encoding/json and maps.
func referenceCheckRecord(text []byte) error {
	names, values, err := referenceFields(text)
	if err != nil {
		return err
	}
	own := map[string][]string{
		"transfer": {"sender", "receiver", "amount"}, "reading": {"author", "bpm"}, "stake": {"validator", "vrfKey", "name", "stake"},
		"entry": {"session", "validator", "balance", "bpm"}, "leave": {"session"},
	}
	kind := "transfer"
	if v, ok := values["type"]; ok {
		if json.Unmarshal(v, &kind) != nil || v[0] != '"' {
			return errors.New("type")
		}
	}
	fields, ok := own[kind]
	isSigned := kind != "transfer" && kind != "reading" || len(referenceText(values["sender"])+referenceText(values["author"])) == 64
	if isSigned {
		fields = append(slices.Clone(fields), "nonce", "signature", "t")
	}
	for _, f := range fields {
		if ok = ok && values[f] != nil && referenceIsValue(kind, f, values[f]); !ok {
			return fmt.Errorf("field %s", f)
		}
	}
	for _, n := range names {
		allowed := slices.Contains(append(fields, "type", "prev_hash", "id", "time", "t"), n) || string(values[n]) == "null"
		if !allowed || n == "t" && !referenceIsTime(values[n]) {
			return fmt.Errorf("field %s", n)
		}
	}
	if !ok {
		return fmt.Errorf("type %s", kind)
	}
	return nil
}

// hasVersion2 reports whether a record has a type or field that the reference lacks. FuzzRecordEncodings
// covers those.
func hasVersion2(r *Record, text []byte) bool {
	_, values, _ := referenceFields(text)
	return r.Type > Leave || values["data"] != nil || values["commissionPercent"] != nil || values["maintenance"] != nil
}

// referenceFields returns the members of an object and their names in order. It rejects
// unknown and duplicate names.
func referenceFields(text []byte) (names []string, values map[string]json.RawMessage, err error) {
	if err := json.Unmarshal(text, &values); err != nil || values == nil {
		return nil, nil, fmt.Errorf("not an object: %w", err)
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.Token()
	for dec.More() {
		name, _ := dec.Token()
		var value json.RawMessage
		dec.Decode(&value)
		if slices.Contains(names, name.(string)) || !slices.Contains(fieldNames[:], name.(string)) {
			return nil, nil, fmt.Errorf("field %v", name)
		}
		names = append(names, name.(string))
	}
	return names, values, nil
}

func referenceText(raw json.RawMessage) (s string) {
	json.Unmarshal(raw, &s)
	return s
}

func referenceIsTime(raw json.RawMessage) bool {
	if raw[0] == '"' {
		raw = []byte(referenceText(raw))
	}
	_, err := ParseTime(string(raw))
	return err == nil
}

func referenceIsValue(kind, f string, raw json.RawMessage) bool {
	var n uint64
	switch f {
	case "amount", "balance", "bpm", "stake", "nonce":
		low := map[string]uint64{"amount": 1, "balance": 1}[f]
		return json.Unmarshal(raw, &n) == nil && string(raw) != "null" && n >= low && n <= MaxAmount
	case "t":
		return referenceIsTime(raw)
	}
	var s string
	if raw[0] != '"' || json.Unmarshal(raw, &s) != nil {
		return false
	}
	switch f {
	case "sender", "receiver", "author":
		a, err := ParseAccount(s)
		return err == nil && (f == "sender" || a != Genesis)
	case "name":
		return regexp.MustCompile(`^[a-z0-9-]{1,63}$`).MatchString(s)
	case "signature":
		return new(Signature).UnmarshalText([]byte(s)) == nil
	}
	return new(PublicKey).UnmarshalText([]byte(s)) == nil
}

// TestRecordJSONAgreesWithEncodingJSON compares both implementations on slightly modified
// records.
func TestRecordJSONAgreesWithEncodingJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text, err := json.Marshal(genRecord.Draw(t, "record"))
		if err != nil {
			t.Fatal(err)
		}
		for range rapid.IntRange(0, 3).Draw(t, "changes") {
			at := rapid.IntRange(0, len(text)-1).Draw(t, "at")
			piece := rapid.SampledFrom([]string{"", "0", "-", ".", "e", `"`, `\`, ",", ":", "{", "}", "[", "]", "null", " ", "\x00", "é", `"t":1,`, `"id":{},`}).Draw(t, "piece")
			text = slices.Concat(text[:at], []byte(piece), text[at+rapid.IntRange(0, 1).Draw(t, "over"):])
		}
		var r Record
		if err, slow := r.UnmarshalJSON(text), referenceCheckRecord(text); (err == nil) != (slow == nil) {
			t.Fatalf("%s: error %v, but by encoding/json %v", text, err, slow)
		}
	})
}
