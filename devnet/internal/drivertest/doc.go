// Package drivertest checks that the supervisor acts on the decisions of package lifecycle, and what its reverts and resets
// restore and forget. Most validators are stubs that only record their starts and stops, so that it is quick enough for
// the first tier.
package drivertest
