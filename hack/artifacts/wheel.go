package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// wheelTags tell pip where a wheel runs. The program is linked statically, so it runs with glibc and with musl.
// macOS 13 is the oldest that Go 1.27 supports.
var wheelTags = map[platform][]string{
	{"linux", "amd64"}:   {"manylinux_2_17_x86_64", "musllinux_1_1_x86_64"},
	{"linux", "arm64"}:   {"manylinux_2_17_aarch64", "musllinux_1_1_aarch64"},
	{"darwin", "amd64"}:  {"macosx_13_0_x86_64"},
	{"darwin", "arm64"}:  {"macosx_13_0_arm64"},
	{"windows", "amd64"}: {"win_amd64"},
	{"windows", "arm64"}: {"win_arm64"},
}

// writeWheel writes a wheel with the Python client and a posnet program to extraDir.
func (r *release) writeWheel(ctx context.Context, platformName, program string) error {
	p, err := parsePlatform(platformName)
	if err != nil {
		return err
	}

	work, err := os.MkdirTemp("", "posnet-wheel-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }() // a leftover does not harm the wheel

	content, err := r.unpackPureWheel(ctx, work)
	if err != nil {
		return err
	}

	// pip installs the scripts of a wheel as commands. So no Python process stands between a user and posnet.
	distribution := filepath.Join(content, filepath.Base(content)) // ends with posnet_client-VERSION
	command := filepath.Join(distribution+".data", "scripts", "posnet")
	if p.os == "windows" {
		command += ".exe"
	}

	metadata := distribution + ".dist-info"
	err = errors.Join(
		copyFile(program, command, 0o755),
		copyFile(filepath.Join(extraDir, licensesName), filepath.Join(metadata, "licenses", licensesName), 0o644),
		setWheelTags(filepath.Join(metadata, "WHEEL"), wheelTags[p]),
	)
	if err != nil {
		return err
	}

	return runWheelTool(ctx, "pack", "--dest-dir", extraDir, content)
}

// unpackPureWheel builds the wheel without a program in an empty directory, and returns the directory of its content.
func (r *release) unpackPureWheel(ctx context.Context, work string) (string, error) {
	if _, err := run(ctx, nil, "make", "wheel", "VERSION="+r.version, "WHEEL_DIR="+work); err != nil {
		return "", err
	}

	// Python has its own spelling of a version such as 1.2.3-rc.1, so the name of the file is not known before.
	written, err := os.ReadDir(work)
	if err != nil {
		return "", err
	}
	if len(written) != 1 {
		return "", fmt.Errorf("make wheel wrote %d files, want one", len(written))
	}

	wheel := filepath.Join(work, written[0].Name())
	return strings.TrimSuffix(wheel, "-py3-none-any.whl"), runWheelTool(ctx, "unpack", "--dest", work, wheel)
}

// setWheelTags replaces the tag in the file WHEEL of a pure wheel. "wheel pack" names the wheel after these tags.
func setWheelTags(path string, tags []string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	const prefix = "Tag: py3-none-"
	tagged := strings.Replace(string(text), prefix+"any", prefix+strings.Join(tags, "\n"+prefix), 1)
	return os.WriteFile(path, []byte(tagged), 0o644)
}

func runWheelTool(ctx context.Context, args ...string) error {
	_, err := run(ctx, nil, "bash", append([]string{"hack/python.sh", "python3", "-m", "wheel"}, args...)...)
	return err
}

// copyFile creates the directory of the target, and sets its mode regardless of the umask.
func copyFile(source, target string, mode os.FileMode) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(target, content, mode); err != nil {
		return err
	}
	return os.Chmod(target, mode)
}
