package webhook_test

import _ "github.com/posnet/posnet/internal/testkits/secondtier"
