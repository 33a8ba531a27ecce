package convergetest

import (
	"cmp"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

// settings are the parts of the spec that change a pod template in the model.
type settings struct {
	image, rule string
	pool        string // of a node selector that no host matches
	isArchive   bool
}

// revision is a pod template.
type revision struct {
	settings
	restartedAt string // the annotation of kubectl rollout restart, which the operator neither knows nor removes
	hash        string // of the whole template
}

const poolLabel = "example.com/pool"

// The prefixes of images that do not work.
const (
	missingImage  = "missing-"
	invalidImage  = "invalid-"  // stands for any template that the API server rejects
	crashingImage = "crashing-" // runs for crashTime

	crashTime, crashBackoff second = 50, 10
)

func isMissing(image string) bool  { return strings.HasPrefix(image, missingImage) }
func isInvalid(image string) bool  { return strings.HasPrefix(image, invalidImage) }
func isCrashing(image string) bool { return strings.HasPrefix(image, crashingImage) }

func isBad(image string) bool { return isMissing(image) || isInvalid(image) || isCrashing(image) }

func (s settings) isUnplaceable() bool { return s.pool != "" }

// The builder rules. No client sends records.
const (
	eagerRule = "true"   // makes a block each second
	lazyRule  = "false"  // makes the blocks that staking needs
	stuckRule = "1 == 2" // stands for a defect, with which nodes are online and make no block
)

// settingsOf returns the desired settings of a member. One that leaves keeps its own, unless its pod fails.
func (c *cluster) settingsOf(spec *v1alpha1.PosNetworkSpec, i int) settings {
	s := settings{image: spec.Image, rule: spec.Builder.When, pool: spec.Template.NodeSelector[poolLabel]}

	m := &c.members[i]
	if v := findSpec(spec, nodeNames[i]); v != nil {
		s.image = cmp.Or(v.Image, s.image)
		s.isArchive = *spec.Storage.KeepBlocks == 0 || (v.Storage != nil && v.Storage.Archive)
	} else if m.pod.endAt != 0 || !m.pod.hasLastingFailure() {
		s.image = cmp.Or(m.set.ownImage, s.image)
		s.isArchive = m.set.template.isArchive
	}

	return s
}

func findSpec(spec *v1alpha1.PosNetworkSpec, name string) *v1alpha1.Validator {
	for i := range spec.Validators {
		if spec.Validators[i].Name == name {
			return &spec.Validators[i]
		}
	}

	return nil
}
