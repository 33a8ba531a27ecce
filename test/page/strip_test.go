package page_test

import (
	"fmt"
	"testing"
)

// On a slow device, several blocks arrive in one frame. The old ones slide only if the list gets another animation.
func TestWholeStripSlides(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	mint(t, node.Dial())
	completeBlock(t, node)

	p.open(x.url)
	p.await("the strip has a block", `document.querySelector(".strip li")`)

	var previous string
	for _, height := range []int{2, 4, 5, 9} {
		// Old blocks keep the rate low. The strip of a fast chain does not slide.
		p.must(fmt.Sprintf(`
			const { knownBlocks } = await import("/app.js");
			const block = { ...knownBlocks.value[0], time: "2020-01-01T00:00:00Z" };
			knownBlocks.value = Array.from({ length: %d }, (_, i) => ({ ...block, height: i + 1 }));`, height), nil)
		p.await("the strip has the new blocks", fmt.Sprintf(`document.querySelectorAll(".strip li").length === %d`, height))

		var animation string
		if p.must(`return document.querySelector(".strip ol").className`, &animation); animation == previous {
			t.Errorf("at height %d, the strip keeps the animation %q", height, animation)
		}
		previous = animation
	}
}
