package admin

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
)

func TestChooseDir(t *testing.T) {
	var (
		used    = level{dir: "used", hasNetworks: true}
		further = level{dir: "further", hasNetworks: true}
		here    = Scope{Dir: DefaultDir, Origin: FromWorkingDir}
		above   = Scope{Dir: "used", Origin: FromParent}
	)
	at := func(path ...level) surroundings { return surroundings{path: path} }

	for name, tt := range map[string]struct {
		facts surroundings
		want  Scope
	}{
		"flag":       {surroundings{flag: "a", hasFlag: true, variable: "b"}, Scope{Dir: "a", Origin: FromFlag}},
		"empty flag": {surroundings{hasFlag: true, variable: "b"}, Scope{Origin: FromFlag}},
		"variable":   {surroundings{flag: "a", variable: "b", path: []level{{}, used}}, Scope{Dir: "b", Origin: FromVariable}},

		"no networks":           {at(level{}, level{}), here},
		"working directory":     {at(used, further), here},
		"nearest parent":        {at(level{}, level{}, used, further), above},
		"root of the project":   {at(level{}, level{dir: "used", hasNetworks: true, isProject: true}), above},
		"in another project":    {at(level{isProject: true}, used), here},
		"below another project": {at(level{}, level{isProject: true}, used), here},
		"home directory":        {at(level{}, level{hasNetworks: true, isShared: true}), here},
		"above the home":        {at(level{isShared: true}, used), here},
		"another user's":        {at(level{}, level{hasNetworks: true, isForeign: true}), here},
		"above another user's":  {at(level{}, level{isForeign: true}, used), here},
	} {
		got := chooseDir(tt.facts)
		if !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s: got %+v", name, got)
		}
		if isNamed := tt.facts.hasFlag || tt.facts.variable != ""; got.AllowsDefaultURL() == isNamed {
			t.Errorf("%s: the default URL is allowed: %v", name, isNamed)
		}
	}
}

func TestScopeWithinATest(t *testing.T) {
	for name, tt := range map[string]struct {
		origin                Origin
		stored, testDir, name string // a test has started the networks that begin with "own"
		want                  string
	}{
		"no networks":               {FromWorkingDir, "", "test", "", "test/"},
		"the developer's":           {FromWorkingDir, "dev", "test", "dev", "test/dev"},
		"in a parent":               {FromParent, "dev", "test", "", "test/"},
		"in POSNET_DIR":             {FromVariable, "dev", "test", "", "test/"},
		"in --dir":                  {FromFlag, "dev", "test", "dev", "usual/dev"},
		"cluster":                   {FromWorkingDir, "dev", "", "", "refused"},
		"cluster and own":           {FromWorkingDir, "own", "", "", "usual/"},
		"only own":                  {FromWorkingDir, "own own2", "test", "", "usual/"},
		"both":                      {FromWorkingDir, "dev own", "test", "", "usual/own"},
		"both, names developer's":   {FromWorkingDir, "dev own", "test", "dev", "refused"},
		"several own":               {FromWorkingDir, "dev own own2", "test", "", "refused"},
		"several own, one is named": {FromWorkingDir, "dev own own2", "test", "own2", "usual/own2"},
	} {
		var stored []storedNetwork
		for _, n := range strings.Fields(tt.stored) {
			stored = append(stored, storedNetwork{name: n, hasChain: true, isStartedByTest: strings.HasPrefix(n, "own")})
		}
		scope := confine(Scope{Dir: "usual", Origin: tt.origin}, stored, tt.testDir)

		got := "refused"
		if network, err := scope.Narrow(tt.name); err == nil {
			got = scope.Dir + "/" + network
		}
		if got != tt.want || scope.AllowsDefaultURL() {
			t.Errorf("%s: got %s in %+v", name, got, scope)
		}
		if err := scope.CheckChange(); (err == nil) != (scope.Dir == "usual") {
			t.Errorf("%s: a change gets %v", name, err)
		}
	}
}

func TestProtectedNetworks(t *testing.T) {
	for n, want := range map[storedNetwork]bool{
		{hasChain: true}:                        true,
		{hasChain: true, isStartedByTest: true}: false,
		{}:                                      false,
	} {
		if n.isProtected() != want {
			t.Errorf("%+v: want %v", n, want)
		}
	}
}

func TestLocateSkipsUnrelatedDirectories(t *testing.T) {
	for name, change := range map[string]func(t *testing.T, dir string) error{
		"sticky": func(_ *testing.T, dir string) error { return os.Chmod(dir, 0o777|os.ModeSticky) },
		"another user": func(_ *testing.T, dir string) error {
			return os.Chown(filepath.Join(dir, DefaultDir), os.Geteuid()+1, -1)
		},
		"temporary": func(t *testing.T, dir string) error {
			t.Setenv("TMPDIR", dir)
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, fstest.MapFS{".posnet/dev/genesis.json": {}, "src/file": {}}); err != nil {
				t.Fatal(err)
			}
			t.Chdir(filepath.Join(dir, "src"))
			t.Setenv(DirEnv, "")

			if got := Locate("", false); got.Origin != FromParent {
				t.Fatalf("before the change: got %+v", got)
			}
			if err := change(t, dir); err != nil {
				t.Skipf("this user cannot make the change: %v", err)
			}
			if got := Locate("", false); got.Origin != FromWorkingDir {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestFindManifest(t *testing.T) {
	project := level{isProject: true, hasManifest: true}

	for name, tt := range map[string]struct {
		path []level
		want bool
	}{
		"in a parent":                  {[]level{{}, {}, project}, true},
		"in a shared working dir":      {[]level{{isProject: true, hasManifest: true, isShared: true}}, true},
		"of an outer project":          {[]level{{}, {isProject: true}, project}, false},
		"in the home directory":        {[]level{{}, {isProject: true, hasManifest: true, isShared: true}}, false},
		"above another user's":         {[]level{{}, {isForeign: true}, project}, false},
		"above a shared one, like tmp": {[]level{{}, {isShared: true}, project}, false},
	} {
		if _, got := findManifest(tt.path); got != tt.want {
			t.Errorf("%s: found %v", name, got)
		}
	}
}

func TestDirectoryOfOneNetwork(t *testing.T) {
	scope := Scope{Dir: DefaultDir, Origin: FromFlag, only: "dev"}

	for name, isAllowed := range map[string]bool{"": true, "dev": true, "other": false} {
		got, err := scope.Narrow(name)
		if isAllowed != (err == nil) || (isAllowed && got != "dev") {
			t.Errorf("%q: got %q, %v", name, got, err)
		}
	}
	if scope.Hides("dev") || !scope.Hides("other") {
		t.Errorf("hides its network: %v, and another: %v", scope.Hides("dev"), scope.Hides("other"))
	}
}
