package genesis

// NewestVersion is the newest version of the rules that this program implements. It implements all earlier ones too. Rules get
// a new version if nodes with the old ones could disagree about a block.
const NewestVersion = 3
