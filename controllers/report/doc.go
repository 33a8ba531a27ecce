// Package report has the Events and the metrics of the operator. It neither reads nor writes any other object.
package report
