// Command site builds the documentation site from README.md and docs with Hugo. A link to a missing file
// is an error. It runs in the root of the repository.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/gohugoio/hugo/commands"
)

// theme is https://github.com/imfing/hextra. It is a Go module without packages, so that go.mod
// cannot name it.
const theme = "github.com/imfing/hextra@v0.13.0"

func main() {
	dir := flag.String("dir", "dist/site", "output directory; existing files are deleted")
	url := flag.String("url", "/", "address at which the site will be served")
	flag.Parse()
	if err := build(*dir, *url); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
	fmt.Println("the site is in", *dir)
}

func build(dir, url string) error {
	themeDir, err := downloadTheme()
	if err != nil {
		return err
	}
	content, err := os.MkdirTemp("", "posnet-site-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(content)
	if err := writeContent(content); err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	destination, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	err = commands.Execute([]string{
		"--source", "hack/site", "--contentDir", content, "--destination", destination, "--baseURL", url,
		"--themesDir", filepath.Dir(themeDir), "--theme", filepath.Base(themeDir), "--noBuildLock", "--quiet", "--panicOnWarning",
	})
	if err != nil {
		return err
	}

	return errors.Join(checkSidebar(dir, home), checkSidebar(dir, "README"+chineseSuffix))
}

// downloadTheme returns the directory of the theme.
func downloadTheme() (string, error) {
	out, err := exec.Command("go", "mod", "download", "-json", theme).Output()
	var module struct{ Dir, Error string }
	if decodeErr := json.Unmarshal(out, &module); decodeErr != nil {
		return "", errors.Join(err, decodeErr)
	}
	if module.Error != "" {
		return "", fmt.Errorf("download %s: %s", theme, module.Error)
	}
	return module.Dir, nil
}
