package cluster

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"sigs.k8s.io/kind/pkg/apis/config/defaults"
)

// NodeImageEnv is the environment variable that overrides the node image.
const NodeImageEnv = "KIND_NODE_IMAGE"

// imagePullTimeout is how long pulling kind's node image (400 MiB) may take. After it, an image is
// built instead.
const imagePullTimeout = 5 * time.Minute

// ownNodeImage is the beginning of the name of an image that hack/kind-node has built. It contains
// another network plugin than kind's own image, and needs another configuration of the cluster.
const ownNodeImage = "kind-node:"

// NodeImage returns the node image: that of KIND_NODE_IMAGE, or kind's own if Docker has it or can
// pull it, or one that hack/kind-node builds.
func (h *Host) NodeImage(ctx context.Context) (string, error) {
	if image := os.Getenv(NodeImageEnv); image != "" {
		return image, nil
	}
	if h.hasImage(ctx, defaults.Image) {
		return defaults.Image, nil
	}
	build := h.SourcePath("hack", "kind-node", "build.sh")
	if tag, err := h.output(ctx, build, "tag"); err == nil && h.hasImage(ctx, tag) {
		return tag, nil
	}
	h.LogStep("pulling the node image %s (400 MiB)", defaults.Image)
	pullCtx, cancel := context.WithTimeout(ctx, imagePullTimeout)
	defer cancel()
	if _, err := h.output(pullCtx, "docker", "pull", "--quiet", defaults.Image); err == nil {
		return defaults.Image, nil
	} else if ctx.Err() != nil {
		return "", err
	}
	h.LogStep("building a node image, because none can be pulled (5 to 25 min on two cores, once)")
	if err := h.run(ctx, build); err != nil {
		return "", fmt.Errorf("build a node image (%s selects an existing one): %w", NodeImageEnv, err)
	}
	return h.output(ctx, build, "tag")
}

func (h *Host) hasImage(ctx context.Context, image string) bool {
	_, err := h.output(ctx, "docker", "image", "inspect", image)
	return err == nil
}

// Image is a container image of posnet.
type Image struct{ Repository, Tag string }

// String returns the image reference.
func (i Image) String() string { return i.Repository + ":" + i.Tag }

// HelmArgs returns the helm arguments that select this image.
func (i Image) HelmArgs() []string {
	return []string{"--set-string", "image.repository=" + i.Repository, "--set-string", "image.tag=" + i.Tag}
}

const imageRepository = "posnet/posnet"

// BuildImage builds the image of posnet from this source. The tag ends with a hash of the content,
// so that an upgrade restarts pods only if the image has changed.
func (h *Host) BuildImage(ctx context.Context, version string) (Image, error) {
	h.LogStep("building the image of posnet %s (3 min the first time)", version)
	built := Image{Repository: imageRepository, Tag: version}
	args := []string{"--silent", "image", "VERSION=" + version, "IMAGE=" + built.String()}
	if _, err := h.output(ctx, "make", args...); err != nil {
		return Image{}, err
	}
	id, err := h.output(ctx, "docker", "image", "inspect", "--format", "{{.Id}}", built.String())
	if err != nil {
		return Image{}, err
	}
	_, digest, _ := strings.Cut(id, ":")
	if len(digest) < tagHashLength {
		return Image{}, fmt.Errorf("docker image inspect %s: %q is not an image id", built, id)
	}
	tagged := Image{Repository: imageRepository, Tag: version + "-" + digest[:tagHashLength]}
	_, err = h.output(ctx, "docker", "tag", built.String(), tagged.String())
	return tagged, err
}

// tagHashLength is the number of hexadecimal digits of the image id in a tag.
const tagHashLength = 12
