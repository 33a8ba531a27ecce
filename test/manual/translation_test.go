package manual_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// TestTranslations checks that translated pages have the code blocks of the English ones, which other
// tests run.
func TestTranslations(t *testing.T) {
	pages, err := filepath.Glob(docsDir + "*.zh-CN.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range append(pages, repositoryDir+"README.zh-CN.md") {
		original := strings.Replace(page, ".zh-CN", "", 1)
		if got, want := codeBlocks(t, page), codeBlocks(t, original); !slices.Equal(got, want) {
			t.Errorf("the code blocks of %s are\n%s\nthose of %s are\n%s", page, strings.Join(got, "\n"), original, strings.Join(want, "\n"))
		}
	}
}

func codeBlocks(t *testing.T, page string) (texts []string) {
	t.Helper()

	_, blocks := manualtest.Read(t, page).Split()
	for _, block := range blocks {
		texts = append(texts, block.Language+"\n"+block.Code)
	}
	return texts
}
