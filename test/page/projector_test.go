package page_test

import "fmt"

// projectors are the common resolutions, with the smallest type in pixels that the back row can read on them.
var projectors = []struct{ width, height, minType int }{{1024, 768, 12}, {1280, 720, 12}, {1920, 1080, 18}}

// checkProjectors checks that the live view fills each projector, and needs no scrolling.
func (p *tab) checkProjectors(view string) {
	p.t.Helper()

	for _, s := range projectors {
		p.setViewport(s.width, s.height)
		name := fmt.Sprintf("%s-%d", view, s.width)

		var found struct {
			Banners, Width, Height, Used, Type int
			Text                               string
		}
		p.must(`
			const visible = (selector) => [...document.querySelectorAll(selector)].filter((e) => e.checkVisibility());
			const texts = visible("main *").filter((e) => e.textContent.trim());
			const hidden = visible(".groups").reduce((n, list) => n + list.scrollHeight - list.clientHeight, 0);
			return {
				banners: visible(".banner, .notice").length,
				width: document.documentElement.scrollWidth,
				height: document.documentElement.scrollHeight + hidden,
				text: document.body.innerText,
				used: document.querySelector("main").offsetWidth,
				type: Math.round(Math.min(...texts.map((e) => parseFloat(getComputedStyle(e).fontSize)))),
			};`, &found)

		if found.Banners > 1 {
			p.t.Errorf("%s has %d banners", name, found.Banners)
		}
		if found.Width > s.width || found.Height > s.height {
			p.t.Errorf("%s needs scrolling: it takes %d×%d pixels for %q", name, found.Width, found.Height, found.Text)
		}
		if found.Used < s.width*9/10 || found.Type < s.minType {
			p.t.Errorf("%s uses a width of %d pixels, and its smallest type has %d", name, found.Used, found.Type)
		}

		p.checkLabels(name)
		p.keepPicture(name)
	}

	p.resize(screens[0]) // a large window costs processor time
}

// checkLargeCode checks that the last row can scan the code and read the address.
func (p *tab) checkLargeCode(view string) {
	p.t.Helper()

	for _, s := range projectors {
		p.setViewport(s.width, s.height)

		var found struct{ Code, Type int }
		p.must(`
			const code = document.querySelector(".invitation img");
			await code.decode();
			return {
				code: Math.min(code.offsetWidth, code.offsetHeight),
				type: parseInt(getComputedStyle(document.querySelector(".invitation strong")).fontSize),
			};`, &found)
		if found.Code < s.height/2 || found.Type < s.height/25 {
			p.t.Errorf("%s at %d×%d: the code has %d pixels, and the address %d", view, s.width, s.height, found.Code, found.Type)
		}
	}

	p.checkProjectors(view)
}

// checkProjectorWidths is for the views of a lesson that may scroll.
func (p *tab) checkProjectorWidths(view string) {
	p.t.Helper()

	for _, s := range projectors {
		p.setViewport(s.width, s.height)
		p.assert(view+" fits the width", `document.documentElement.scrollWidth <= innerWidth`)
		p.keepPicture(fmt.Sprintf("%s-%d", view, s.width))
	}

	p.resize(screens[0])
}

// checkLabels checks that no label of a chart covers data or another label.
func (p *tab) checkLabels(view string) {
	p.t.Helper()

	var overlaps []string
	p.must(string(read(p.t, "testdata/overlaps.js"))+"return findOverlaps();", &overlaps)
	if len(overlaps) > 0 {
		p.t.Errorf("%s: %q", view, overlaps)
	}
}
