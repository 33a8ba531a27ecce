// Command posnet has each kind of output that the check must derive.
package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"example.test/outputs/internal/report"
)

var format string

func main() {
	root := &cobra.Command{Use: "posnet"}
	root.CompletionOptions.DisableDefaultCmd = true
	for _, cmd := range []*cobra.Command{newSend(), newFork(), newWatch(), newLogs(), newSave()} {
		cmd.Flags().StringVarP(&format, "output", "o", "", "format")
		root.AddCommand(cmd)
	}

	if root.Execute() != nil {
		os.Exit(1)
	}
}

func show(object any) error { return json.NewEncoder(os.Stdout).Encode(object) }

type schedule struct {
	Epoch uint64 `json:"epoch"`
}

type receipt struct {
	ID      []byte `json:"id"`
	Height  int    `json:"height"`
	Signers []struct {
		Name string `json:"name"`
	} `json:"signers"`
	Record  report.Record `json:"record"`
	Next    *receipt      `json:"next,omitempty"`
	Ignored int           `json:"-"`

	schedule
}

func newSend() *cobra.Command {
	run := func(*cobra.Command, []string) error { return show(receipt{}) }
	return &cobra.Command{Use: "send AMOUNT", Short: "Send", RunE: run}
}

func newFork() *cobra.Command { return &cobra.Command{Use: "fork", Short: "Fork", RunE: fork} }

func fork(*cobra.Command, []string) error {
	request, _ := json.Marshal(map[string]any{"request": true})
	result := map[string]any{"size": len(request), "origin": origin()}
	addCount(result)
	return show(result)
}

func origin() any { return struct{ Network string }{} }

func addCount(fields map[string]any) { fields["count"] = 1 }

type printer interface{ print() error }

type watcher struct{}

func (watcher) print() error {
	text, err := json.Marshal(map[string]string{"winner": "bob"})
	fmt.Println(string(text))
	return err
}

func newWatch() *cobra.Command {
	var p printer = watcher{}
	return &cobra.Command{Use: "watch", Short: "Watch", RunE: func(*cobra.Command, []string) error { return p.print() }}
}

func newLogs() *cobra.Command {
	return &cobra.Command{Use: "logs", Short: "Logs", Run: func(*cobra.Command, []string) {
		if format == "json" {
			fmt.Println(report.Line{}.JSON())
		}
	}}
}

func newSave() *cobra.Command {
	cmd := &cobra.Command{Use: "save", Short: "Save", RunE: func(*cobra.Command, []string) error {
		var item any
		_ = json.Unmarshal([]byte(`{"kind":"ConfigMap"}`), &item)
		return show(map[string]any{"items": []any{item}})
	}}
	cmd.Flags().String("url", "", "node")
	return cmd
}
