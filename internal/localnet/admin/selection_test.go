package admin

import "testing"

func TestSelectNetwork(t *testing.T) {
	alpha := &Network{Info: Info{Name: "alpha"}}
	beta := &Network{Info: Info{Name: "beta"}}

	for name, tt := range map[string]struct {
		name    string
		running []*Network
		want    *Network
	}{
		"the only one":     {"", []*Network{alpha}, alpha},
		"none runs":        {"", nil, nil},
		"several run":      {"", []*Network{alpha, beta}, nil},
		"by name":          {"beta", []*Network{alpha, beta}, beta},
		"another one runs": {"beta", []*Network{alpha}, nil},
	} {
		if got, isFound := selectNetwork(tt.name, tt.running); got != tt.want || isFound != (tt.want != nil) {
			t.Errorf("%s: got %+v, %v", name, got, isFound)
		}
	}
}

func TestCheckSuspended(t *testing.T) {
	for name, tt := range map[string]struct {
		name      string
		suspended []string
		isRefused bool
	}{
		"the user may mean it":   {"", []string{"beta"}, true},
		"the user names another": {"alpha", []string{"beta"}, false},
		"none is suspended":      {"", nil, false},
	} {
		if err := checkSuspended(tt.name, tt.suspended); (err != nil) != tt.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
