package experiment

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/posnet/posnet/internal/basics/spreadsheet"
)

// column is named like the field in JSON. Its cell is empty if the row has no such value.
type column struct {
	name string
	cell func(Row) string
}

// CSV returns the rows as a file.
func CSV(factors []Factor, rows []Row) []byte {
	all := columns(factors, rows)

	table := make([][]string, 1+len(rows))
	for _, c := range all {
		table[0] = append(table[0], c.name)
		for i, row := range rows {
			table[1+i] = append(table[1+i], c.cell(row))
		}
	}

	return spreadsheet.Encode(table)
}

func columns(factors []Factor, rows []Row) []column {
	all := []column{textColumn("test", func(r Row) string { return r.Test })}
	for _, factor := range factors {
		all = append(all, textColumn(factor.Name, func(r Row) string { return r.Settings[factor.Name] }))
		if len(factor.Hashes) > 0 {
			all = append(all, textColumn("programHash", func(r Row) string { return r.ProgramHash }))
		}
	}

	all = append(all,
		column{"seed", seedCell},
		textColumn("step", func(r Row) string { return r.Step }),
		textColumn("verdict", func(r Row) string { return string(r.Verdict) }),
		numberColumn("seconds", func(r Row) float64 { return r.Seconds }),
		numberColumn("blocks", func(r Row) float64 { return float64(r.Blocks) }),
		numberColumn("longestPauseSeconds", func(r Row) float64 { return r.LongestPauseSeconds }),
		numberColumn("maxRound", func(r Row) float64 { return float64(r.MaxRound) }),
		numberColumn("failedRounds", func(r Row) float64 { return float64(r.FailedRounds) }),
		loadColumn("sent", func(l *Load) any { return l.Sent }),
		loadColumn("committed", func(l *Load) any { return l.Committed }),
		loadColumn("perSecond", func(l *Load) any { return optionalCell(l.PerSecond) }),
		loadColumn("waiting", func(l *Load) any { return l.Waiting }),
		loadColumn("p50Seconds", func(l *Load) any { return latencyCell(l.P50Seconds) }),
		loadColumn("p50IsLowerBound", func(l *Load) any { return l.P50IsLowerBound }),
		loadColumn("p99Seconds", func(l *Load) any { return latencyCell(l.P99Seconds) }),
		loadColumn("p99IsLowerBound", func(l *Load) any { return l.P99IsLowerBound }),
	)
	if hasRealLoad := func(r Row) bool { return r.Seed == nil && r.Load != nil }; slices.ContainsFunc(rows, hasRealLoad) {
		all = append(all, loadColumn("generatorFellBehind", func(l *Load) any { return l.GeneratorFellBehind }))
	}
	all = append(all,
		column{"blockTimeSeconds", func(r Row) string { return optionalCell(r.BlockTimeSeconds) }},
		finalityColumn("p50Seconds", func(f *Finality) float64 { return f.P50Seconds }),
		finalityColumn("p99Seconds", func(f *Finality) float64 { return f.P99Seconds }),
	)
	all = append(all, regionColumns(rows)...)
	all = append(all, uplinkColumns(rows)...)
	all = append(all, measureColumns(rows)...)
	all = append(all, validatorColumns("stake", rows, func(r Row) map[string]int64 { return r.Stake })...)
	all = append(all, validatorColumns("won", rows, func(r Row) map[string]int64 { return r.Won })...)
	all = append(all, validatorColumns("missed", rows, func(r Row) map[string]int64 { return r.Missed })...)

	isExperiment := len(factors) > 0 || slices.ContainsFunc(rows, func(r Row) bool { return r.Run > 0 })
	if !isExperiment {
		return all
	}
	return append(all,
		column{"run", func(r Row) string { return strconv.Itoa(r.Run) }},
		textColumn("runVerdict", func(r Row) string { return string(r.RunVerdict) }),
		textColumn("replay", func(r Row) string { return r.Replay }),
	)
}

func textColumn(name string, text func(Row) string) column {
	return column{name, func(r Row) string { return spreadsheet.Text(text(r)) }}
}

func numberColumn(name string, number func(Row) float64) column {
	return column{name, func(r Row) string {
		if !r.isMeasured {
			return ""
		}
		return formatNumber(number(r))
	}}
}

func loadColumn(name string, value func(*Load) any) column {
	return column{"load." + name, func(r Row) string {
		if r.Load == nil {
			return ""
		}
		return fmt.Sprint(value(r.Load))
	}}
}

func finalityColumn(name string, seconds func(*Finality) float64) column {
	return column{"finality." + name, func(r Row) string {
		if r.Finality == nil {
			return ""
		}
		return formatNumber(seconds(r.Finality))
	}}
}

func measureColumns(rows []Row) (all []column) {
	for _, name := range measureNames(rows) {
		all = append(all, column{measurePrefix + name, func(r Row) string {
			if value, exists := r.Measures[name]; exists {
				return formatNumber(value)
			}
			return ""
		}})
	}

	return all
}

func validatorColumns(name string, rows []Row, counts func(Row) map[string]int64) (all []column) {
	validators := map[string]int64{}
	for _, row := range rows {
		maps.Copy(validators, counts(row))
	}

	for _, validator := range slices.Sorted(maps.Keys(validators)) {
		all = append(all, column{name + "." + validator, func(r Row) string {
			if count, exists := counts(r)[validator]; exists {
				return strconv.FormatInt(count, 10)
			}
			return ""
		}})
	}
	return all
}

func seedCell(r Row) string {
	if r.Seed == nil {
		return ""
	}
	return strconv.FormatUint(*r.Seed, 10)
}

func latencyCell(seconds float64) string {
	if seconds == 0 { // none was measured
		return ""
	}
	return formatNumber(seconds)
}

func optionalCell(value *float64) string {
	if value == nil {
		return ""
	}
	return formatNumber(*value)
}

func formatNumber(value float64) string { return strconv.FormatFloat(value, 'f', -1, 64) }
