package v1alpha1

// Ledger sets the accounts and rewards of a chain.
//
// +kubebuilder:validation:XValidation:rule="self.openAccounts || !has(self.accounts) || self.accounts.all(a, size(a.account) == 64)",fieldPath=".accounts",message="an open account (a UUID) has no key, and requires ledger.openAccounts; a keyed account is an ed25519 public key of 64 hex digits"
// +kubebuilder:validation:XValidation:rule="!has(self.devAccounts) || (has(self.accounts) ? self.accounts.map(a, a.balance).sum() : 0) + self.devAccounts.count * self.devAccounts.balance <= 9007199254740991",fieldPath=".devAccounts",message="the balances of accounts and devAccounts together are more than 9007199254740991 (2^53 - 1), which is the most allowed"
type Ledger struct {
	// openAccounts allows accounts without a key (UUIDs), from which every client can transfer
	// tokens.
	// +optional
	// +kubebuilder:default=false
	OpenAccounts bool `json:"openAccounts,omitempty"`

	// blockReward is the number of tokens minted for the winner of a block. With staking, only a block whose winner
	// was drawn first, for round 0, earns it.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=9007199254740991
	BlockReward *int64 `json:"blockReward,omitempty"`

	// maxUnsignedPerSecond limits the records without a signature: mints of the faucet, and
	// transfers from open accounts. Validators remember each for two hours, which takes up to 150
	// MB of memory with the default.
	// +optional
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxUnsignedPerSecond int32 `json:"maxUnsignedPerSecond,omitempty"`

	// maxDataBytes is the size limit of the signed data in a transfer. The default, 0, allows none.
	// Other values require protocol version 2 or later.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=4096
	MaxDataBytes *int32 `json:"maxDataBytes,omitempty"`

	// accounts lists the initial balances. Their sum is at most 9007199254740991 (2^53 - 1).
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=250
	// +kubebuilder:validation:XValidation:rule="self.map(a, a.balance).sum() <= 9007199254740991",message="the balances of all accounts together are more than 9007199254740991 (2^53 - 1), which is the most allowed"
	// +kubebuilder:validation:XValidation:rule="[self.map(a, a.account.lowerAscii())].all(ids, ids.all(id, ids.indexOf(id) == ids.lastIndexOf(id)))",messageExpression="'the account ' + [self.map(a, a.account.lowerAscii())].map(ids, ids.filter(id, ids.indexOf(id) != ids.lastIndexOf(id)))[0][0] + ' is listed more than once, ignoring case'",message="an account is listed more than once, ignoring case"
	Accounts []AccountBalance `json:"accounts,omitempty"`

	// snapshot is the name of a PosSnapshot in the same namespace. The network starts with a copy of its accounts,
	// so only a reset needs the snapshot again. You can also add other accounts. A dev account in the snapshot keeps
	// its saved balance, whatever devAccounts.balance is.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=50
	Snapshot string `json:"snapshot,omitempty"`

	// devAccounts adds the accounts dev0, dev1 and so on, which are the same on every network.
	// Their private keys are public: everyone can spend their tokens.
	// +optional
	DevAccounts *DevAccounts `json:"devAccounts,omitempty"`
}

// DevAccounts are accounts with well-known keys, for development. The private key of dev0 is the
// SHA-256 hash of the text "posnet/dev/0".
type DevAccounts struct {
	// count is the number of accounts.
	// +optional
	// +kubebuilder:default=5
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	Count int32 `json:"count,omitempty"`

	// balance of each account in tokens.
	// +optional
	// +kubebuilder:default=1000000
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9007199254740991
	Balance int64 `json:"balance,omitempty"`
}

// AccountBalance is the initial balance of an account.
type AccountBalance struct {
	// account is an ed25519 public key (64 hex digits), or a UUID if openAccounts is true.
	// +required
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9a-fA-F]{64}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$')",message="an account is an ed25519 public key (64 hex digits), or a UUID if ledger.openAccounts is true"
	// +kubebuilder:validation:XValidation:rule="self != '00000000-0000-0000-0000-000000000000'",message="the account 00000000-0000-0000-0000-000000000000 is GENESIS, which has no balance; use another account"
	Account string `json:"account"`

	// balance is the number of tokens.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9007199254740991
	Balance int64 `json:"balance"`
}

// Faucet allows every client to mint tokens.
type Faucet struct {
	// enabled allows transfers from GENESIS.
	// +optional
	// +kubebuilder:default=true
	Enabled *bool `json:"enabled,omitempty"`

	// maxAmount limits the amount of one transfer from GENESIS.
	// +optional
	// +kubebuilder:default=1000000
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9007199254740991
	MaxAmount int64 `json:"maxAmount,omitempty"`
}
