package client

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// blockFrames returns events as a node encodes them, with no item, one item and several.
func blockFrames(t testing.TB) (frames []string) {
	const signedAt types.Time = 1_700_000_000_500_000_000
	key := types.NewPrivateKey([32]byte{1})
	account := types.KeyedAccount(key.Public())

	transfer := &types.Record{Type: types.Transfer, Time: signedAt, Sender: account, Receiver: account, Amount: 5}
	mint := &types.Record{Type: types.Transfer, Time: signedAt, Sender: types.Genesis, Receiver: account, Amount: 7}
	items := []message.Item{
		{Record: transfer.Sign(types.Hash{}, key), WithID: true},
		{Record: mint.Finalize(), PrevRecordID: types.Hash{1}, WithTime: true},
	}

	for count := range len(items) + 1 {
		block := message.Block{Index: 3, Name: "alice", Items: items[:count]}
		frame, err := json.Marshal(message.Event{Topic: message.TopicBlocks, Block: &block})
		if err != nil {
			t.Fatal(err)
		}
		frames = append(frames, string(frame)+"\n")
	}
	return frames
}

// confusingFrames returns variants of a frame with items, in which a careless shortcut would find the wrong ones.
func confusingFrames(frame string) (frames []string) {
	const deepestValue = 10_000 - 4 // within the event, the block, the list and the item
	nested := func(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	list := frame[strings.Index(frame, "[") : strings.LastIndex(frame, "]")+1]

	for _, edit := range [][2]string{
		{`"name":`, `"items":[],"name":`},
		{`"name":`, `"Items":null,"name":`},
		{`"name":`, `"itemſ":[],"name":`},
		{`"name":`, `"\u0069tems":[],"name":`},
		{`"index":`, `"ITEMS":[7],"index":`},
		{`"index":`, `"other":{"items":` + list + `},"index":`},
		{`"index":`, `"other\"items":[],"index":`},
		{`"items":`, `"Items":`},
		{`"items":`, `"items": `},
		{`"items":`, `"items":null,"other":`},
		{`"items":[`, `"items":[null,`},
		{"}\n", `,"block":null}`},
		{"}\n", `,"Block":{"items":[]}}`},
		{"}\n", "}\u00a0"},
		{"}\n", ""},
		{`"prev_hash":`, `"time":` + nested(deepestValue) + `,"prev_hash":`},
		{`"prev_hash":`, `"time":` + nested(deepestValue+1) + `,"prev_hash":`},
	} {
		frames = append(frames, strings.Replace(frame, edit[0], edit[1], 1))
	}
	return frames
}

func compareDecoders(text []byte) error {
	var want message.Event
	wantErr := json.Unmarshal(text, &want)

	got, err := decodeEvent(text)
	if fmt.Sprint(err) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got, want) {
		return fmt.Errorf("%.2000s\ndecodes as %+v, %v\nwant %+v, %v", text, got.Block, err, want.Block, wantErr)
	}
	return nil
}

func TestFramesOfANodeTakeTheShortcut(t *testing.T) {
	for _, frame := range blockFrames(t) {
		if _, ok := decodeBlockEvent([]byte(frame)); !ok {
			t.Errorf("%s takes the long way", frame)
		}
	}
}

func TestDamagedEventsDecodeAsWithEncodingJSON(t *testing.T) {
	frames := blockFrames(t)
	frames = append(frames, confusingFrames(frames[1])...)
	fragments := []string{"", " ", ",", ":", `"`, `\`, "[", "]", "{", "}", "0", "null", "\x00", "\xff", `"items":[],`}

	rapid.Check(t, func(t *rapid.T) {
		text := []byte(rapid.SampledFrom(frames).Draw(t, "frame"))
		for range rapid.IntRange(0, 2).Draw(t, "edits") {
			start := rapid.IntRange(0, len(text)).Draw(t, "start")
			end := min(start+rapid.IntRange(0, 3).Draw(t, "deleted"), len(text))
			text = slices.Replace(text, start, end, []byte(rapid.SampledFrom(fragments).Draw(t, "inserted"))...)
		}

		if err := compareDecoders(text); err != nil {
			t.Fatal(err)
		}
	})
}

func FuzzBlockEvent(f *testing.F) {
	frames := blockFrames(f)
	for _, frame := range append(frames, confusingFrames(frames[1])...) {
		f.Add([]byte(frame))
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		if err := compareDecoders(text); err != nil {
			t.Fatal(err)
		}
	})
}
