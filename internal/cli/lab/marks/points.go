// Package marks turns the results of the lab's check into the points of the marking guide in docs/lab.md.
package marks

import (
	"fmt"
	"math"
	"slices"

	"github.com/posnet/posnet/internal/cli/testreport"
)

// Part is a line of the marking guide.
type Part struct {
	Name   string
	Points float64

	requirements []string
	needsAll     bool // otherwise each requirement earns an equal share
}

// Guide has the parts that one run of the check decides.
type Guide []Part

// Assignment is the guide for a server that builds a block of three records.
var Assignment = Guide{
	{Name: "operations", Points: 20, requirements: []string{"connect", "pool", "blocks", "merge", "pooled", "fields", "error"}},
	{Name: "blocks", Points: 25, requirements: []string{
		"build", "mint", "clear", "batch", "wait", "pack", "trigger", "items", "hash", "start",
	}},
	{Name: "payments", Points: 15, requirements: []string{"pay", "overdraft", "balance"}},
	{Name: "extra", Points: 5, requirements: []string{"extra"}},
}

// Homework is the guide for a check with a span. The other requirements have cost their points in the assignment.
var Homework = Guide{{Name: "homework", Points: 15, requirements: []string{"build", "wait", "trigger"}, needsAll: true}}

// SecondLab is the guide of docs/lab2.md.
var SecondLab = Guide{
	{Name: "pools", Points: 15, requirements: []string{"pools"}},
	{Name: "blocks", Points: 15, requirements: []string{"blocks"}},
	{Name: "once", Points: 20, requirements: []string{"once"}},
	{Name: "spend", Points: 10, requirements: []string{"spend"}},
	{Name: "return", Points: 15, requirements: []string{"return"}},
	{Name: "extra", Points: 5, requirements: []string{"partition"}},
}

// Total is the key of the sum in Points.
const Total = "total"

// Points has the points by the name of a part. It lacks a part that the check could not decide, and then the total.
type Points map[string]float64

// Mark returns the points for the results of a check.
func (g Guide) Mark(results []testreport.Requirement) Points {
	points := Points{}

	var total float64
	for _, part := range g {
		if earned, isDecided := part.mark(results); isDecided {
			points[part.Name] = earned
			total += earned
		}
	}

	if len(points) == len(g) {
		points[Total] = round(total)
	}
	return points
}

// Describe returns the total with its maximum, such as 62.1/65.
func (g Guide) Describe(points Points) string {
	var most float64
	for _, part := range g {
		most += part.Points
	}

	if total, isDecided := points[Total]; isDecided {
		return fmt.Sprintf("%.1f/%v", total, most)
	}
	return fmt.Sprintf("?/%v", most)
}

// DescribeShare returns what one requirement has earned of its share, such as 0/15. Not each requirement has a share.
func (g Guide) DescribeShare(r testreport.Requirement, results []testreport.Requirement) (text string, hasShare bool) {
	i := slices.IndexFunc(g, func(p Part) bool { return slices.Contains(p.requirements, r.Name) })
	if i < 0 {
		return "", false
	}

	part := g[i]
	share := part.Points / float64(len(part.requirements))
	if !part.needsAll {
		part = Part{Points: share, requirements: []string{r.Name}}
	}

	earned, isDecided := part.mark(results)
	if !isDecided {
		return fmt.Sprintf("?/%v", round(share)), true
	}
	return fmt.Sprintf("%v/%v", round(earned/float64(len(part.requirements))), round(share)), true
}

func (p Part) mark(results []testreport.Requirement) (points float64, isDecided bool) {
	met, inconclusive := 0, 0
	for _, r := range results {
		switch {
		case !slices.Contains(p.requirements, r.Name):
		case r.Result == testreport.Met:
			met++
		case r.IsInconclusive():
			inconclusive++
		}
	}

	if hasFailed := met+inconclusive < len(p.requirements); p.needsAll && hasFailed {
		return 0, true
	}
	return round(p.Points * float64(met) / float64(len(p.requirements))), inconclusive == 0
}

// round keeps one decimal place.
func round(points float64) float64 { return math.Round(10*points) / 10 }
