package localnet

import _ "github.com/posnet/posnet/internal/testkits/secondtier"
