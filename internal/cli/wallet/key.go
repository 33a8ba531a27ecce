// Package wallet has the commands for keys, balances and transfers.
package wallet

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// keyInfo is the output of the key commands.
type keyInfo struct {
	Name    string          `json:"name"`
	Account types.PublicKey `json:"account"`
	File    string          `json:"file,omitempty"`   // a dev account has none
	Secret  string          `json:"secret,omitempty"` // only of key export
}

// NewKey returns the command key.
func NewKey() *cobra.Command {
	cmd := usage.NewGroup("key", "Create, list, import and export the keys of your accounts")
	cmd.Long = `A key signs the transfers of an account. Keys are files in your configuration
directory (on Linux ~/.config/posnet/keys), which only you can read. A key is
never overwritten.

The names dev0 to dev99 are reserved for the development accounts.`
	cmd.AddCommand(newKeyNew(), newKeyList(), newKeyImport(), newKeyExport())

	return cmd
}

func newKeyNew() *cobra.Command {
	cmd := &cobra.Command{Use: "new NAME", Short: "Create a key", Example: "  posnet key new mine"}
	return newKeyAdder(cmd, func() (types.PrivateKey, error) { return types.GenerateKey(), nil })
}

func newKeyImport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import NAME",
		Short: "Store a secret from standard input",
		Long: `Read a secret key from standard input, and store it as NAME. The input can be:
  - 64 hex digits, as the web page and "posnet key export" print them
  - 128 hex digits (the secret, then the public key), as in Go and libsodium
  - an ed25519 private key in PEM format`,
		Example: "  posnet key import phone < secret.txt",
	}

	return newKeyAdder(cmd, func() (types.PrivateKey, error) {
		return readSecret(cmd.Context(), cmd.InOrStdin(), cmd.ErrOrStderr())
	})
}

// newKeyAdder completes a command that stores the key of create.
func newKeyAdder(cmd *cobra.Command, create func() (types.PrivateKey, error)) *cobra.Command {
	var format output.Format[keyInfo]
	format.AddFlag(cmd)

	cmd.Args = usage.Args("NAME")
	cmd.ValidArgsFunction = cobra.NoFileCompletions
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name := args[0]
		if _, taken := topology.DevKeyByName(name); taken {
			return usage.Errorf("NAME is %s, an account of every network with devAccounts: choose another name", name)
		}
		if err := checkKeyName(name); err != nil {
			return usage.Errorf("NAME: %w", err)
		}

		store, err := openKeyStore()
		if err != nil {
			return err
		}
		key, err := create()
		if err != nil {
			return err
		}
		if err := store.add(name, key); err != nil {
			return err
		}

		info := keyInfo{Name: name, Account: key.Public(), File: store.path(name)}
		text := fmt.Sprintf("key %s has the account %s and is stored in %s", name, info.Account, info.File)
		return format.Print(cmd, info, text)
	}

	return cmd
}

func newKeyExport() *cobra.Command {
	var format output.Format[keyInfo]
	cmd := &cobra.Command{
		Use:               "export NAME",
		Short:             "Print the secret of a key",
		Long:              "Print the secret of a key. Anyone who has it can spend the account's tokens.",
		Example:           "  posnet key export mine",
		Args:              usage.Args("NAME"),
		ValidArgsFunction: usage.CompleteArgs(CompleteKeys),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := FindKey(args[0])
			if errors.Is(err, fs.ErrNotExist) {
				return usage.Errorf("there is no key %.80q: use dev0 to dev99, or a name of posnet key list", args[0])
			}
			if err != nil {
				return err
			}

			info := keyInfo{Name: keyName(args[0]), Account: key.Public(), Secret: fmt.Sprintf("%x", key.Seed())}
			return format.Print(cmd, info, info.Secret)
		},
	}
	format.AddFlag(cmd)

	return cmd
}

func newKeyList() *cobra.Command {
	var format output.Format[[]keyInfo]
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the keys with their accounts",
		Long: `List your keys with their accounts. On a terminal, the list also shows the first
few development accounts, such as dev0.`,
		Example: "  posnet key list\n  posnet key list --dev -o json",
		Args:    usage.Args(""),
	}
	format.AddFlag(cmd)
	withDev := cmd.Flags().Bool("dev", false, "also list dev0 to dev99, whose keys are public")

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		keys, err := storedKeys(cmd)
		if err != nil {
			return err
		}

		devAccounts := 0 // scripts expect the stored keys only
		if *withDev {
			devAccounts = topology.MaxDevAccounts
		} else if format == "" && output.IsTerminal(cmd.OutOrStdout()) {
			devAccounts = commonDevAccounts
		}
		for i, name := range devNames(devAccounts) {
			keys = append(keys, keyInfo{Name: name, Account: topology.DevKey(i).Public()})
		}

		return format.Print(cmd, keys, keyTable(keys))
	}

	return cmd
}

// storedKeys returns the usable keys, and warns about other files that are named like keys.
func storedKeys(cmd *cobra.Command) ([]keyInfo, error) {
	store, err := openKeyStore()
	if err != nil {
		return nil, err
	}
	names, err := store.list()
	if err != nil {
		return nil, err
	}

	keys := []keyInfo{}
	for _, name := range names {
		key, err := store.load(name)
		if _, isDev := topology.DevKeyByName(name); isDev {
			err = fmt.Errorf("%s: a dev account has this name: rename the file", store.path(name))
		}
		if invalid := checkKeyName(name); invalid != nil {
			err = fmt.Errorf("%s: %w", store.path(name), invalid)
		}
		if err != nil {
			fmt.Fprintln(output.Escaping(cmd.ErrOrStderr()), "Warning: not listed:", err)
			continue
		}

		keys = append(keys, keyInfo{Name: name, Account: key.Public(), File: store.path(name)})
	}

	return keys, nil
}

func keyTable(keys []keyInfo) string {
	if len(keys) == 0 {
		return "no keys: create one with posnet key new NAME"
	}

	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "NAME\tACCOUNT")
	for _, key := range keys {
		fmt.Fprintf(w, "\n%s\t%s", key.Name, key.Account)
	}
	_ = w.Flush() // a strings.Builder does not fail

	return table.String()
}
