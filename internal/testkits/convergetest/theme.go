package convergetest

// Theme is the subject of most faults of a run. Defects need several related faults in a row, which an even choice among
// sixty kinds rarely gives.
type Theme int

// The themes.
const (
	Mixed Theme = iota
	Rollouts
	Evictions
	Moves
	LostHosts
	Stakes

	themeCount = iota
)

// ThemeOf returns that of a seed.
func ThemeOf(seed uint64) Theme { return Theme(seed % themeCount) }

var themeFaults = map[Theme][]func(*user){
	Rollouts: {
		(*user).changeImage, (*user).breakImage, (*user).breakImage, (*user).useCrashingImage, (*user).useCrashingImage,
		(*user).changeOwnImage, (*user).restartSets, (*user).restartOperator, (*user).restartOperator, (*user).crash,
	},
	Evictions: {
		(*user).drain, (*user).drain, (*user).drain, (*user).drain, asAdministrator(administrator.preempt), (*user).changeStake,
	},
	Moves: {
		asAdministrator(administrator.beginDrain), asAdministrator(administrator.beginDrain), asAdministrator(administrator.beginDrain),
		asAdministrator(administrator.giveUp), (*user).delayCache,
	},
	LostHosts: {
		asAdministrator(administrator.silence), asAdministrator(administrator.giveUp),
		(*user).replaceVolume, (*user).replaceVolume, (*user).loseSecret,
	},
	Stakes: {
		(*user).changeStake, (*user).changeStake, (*user).scaleStakes, (*user).addValidator, (*user).removeValidator, (*user).outgrow,
		(*user).revert, (*user).revert, (*user).refuseRecords, (*user).refuseRecords, (*user).signTwice, (*user).changeImage,
	},
}

// prepare changes a setup, so that the faults of the theme can matter.
func (t Theme) prepare(s *setup) {
	switch t {
	case Evictions: // validators share hosts
		s.hosts = max(2, len(s.spec.Validators)/2)
		s.hasLocalVolumes = true
		s.replacesOnDrain = false
	case Moves:
		s.hosts = max(s.hosts, 3)
		s.hasLocalVolumes = true
		s.replacesOnDrain = true
		s.isBlind = false
	case Mixed, Rollouts, LostHosts, Stakes:
	}
}

// addTo returns the faults of a run, with twice as many of the theme.
func (t Theme) addTo(faults []func(*user)) []func(*user) {
	if own := themeFaults[t]; len(own) > 0 {
		for k := range 2 * len(faults) {
			faults = append(faults, own[k%len(own)])
		}
	}

	return faults
}
