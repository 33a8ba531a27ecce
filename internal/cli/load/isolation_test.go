package load

import _ "github.com/posnet/posnet/internal/testkits/suitetest" // keeps the tests from the networks of this host
