// Package release names the version of this source tree.
package release

// Version is the version that the programs report, unless the linker sets main.version.
//
// The chart, the image, config and the npm package take theirs from charts/posnet/Chart.yaml, which Helm requires.
// The tests of this package list each place that disagrees.
const Version = "0.11.0"
