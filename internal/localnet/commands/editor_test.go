package commands

import (
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
)

func TestSavedManifestEndsOnlyItsOwnArchive(t *testing.T) {
	simulate(t, func(f *fixture) {
		keepsArchive := func(settings string) bool {
			f.save("stake: 90", settings)
			f.rest()

			storage := f.model.State().Manifest.Spec.Validators[0].Storage
			return storage != nil && storage.Archive
		}

		f.must(f.set(`{"name": "a", "storage": {"archive": true}}`, admin.Settings{}))
		notices := f.commands.env.Journal.FollowNotices()
		for _, settings := range []string{"stake: 91", "stake: 92"} {
			if !keepsArchive(settings) || len(notices.Next()) == 0 {
				t.Errorf("%s: a manifest that never had the archive has ended it, or there is no notice", settings)
			}
		}

		if !keepsArchive("stake: 92, storage: {archive: true}") || keepsArchive("stake: 92") {
			t.Error("the archive does not follow an edit of the manifest")
		}
	})
}
