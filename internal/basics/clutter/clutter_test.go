package clutter

import "testing"

func TestIs(t *testing.T) {
	for name, want := range map[string]bool{
		".DS_Store":         true,
		"._genesis.json":    true,
		"THUMBS.DB":         true,
		"lost+found":        true,
		"genesis.json~":     true,
		".genesis.json.swp": true,
		".#genesis.json":    true,
		"genesis.json":      false,
		"thesis.txt":        false,
		".git":              false,
		".ssh":              false,
		"":                  false,
	} {
		if got := Is(name); got != want {
			t.Errorf("Is(%q) = %v, want %v", name, got, want)
		}
	}
}
