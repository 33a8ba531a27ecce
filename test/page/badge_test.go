package page_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

func TestStudentFindsNameAndLastWin(t *testing.T) {
	t.Parallel()

	phone, projector, d := newTab(t), newTab(t), startGuestDraw(t)
	x := newProxy(t, d.node.Addresses().API)
	phone.resize(phoneScreen)
	phone.open(x.url + "#/join")
	phone.locate("Enter the draw")
	phone.fill("balance", "100")
	phone.click("Enter the draw")
	phone.awaitText(`Blocks won\s+[1-9]`)

	var badges []string
	for _, language := range []string{"zh", "en"} {
		var badge string
		phone.open(x.url + "?lang=" + language + "#/join")
		phone.await("the phone shows the guest", `document.querySelector(".badge")`)
		phone.must(`return document.querySelector(".badge").innerText`, &badge)
		phone.keepPicture("badge-" + language)
		badges = append(badges, badge)
	}

	for _, language := range []string{"zh", "en"} {
		var tile string
		projector.open(d.url() + "?lang=" + language)
		projector.await("the projector shows the guest", `document.querySelector(".guests li")`)
		projector.must(`return document.querySelector(".guests li").innerText`, &tile)

		name := regexp.MustCompile(`\S+ \d\d`).FindString(tile)
		for _, badge := range badges {
			if !strings.Contains(badge, name) {
				t.Errorf("the projector shows %q, and the phone %q", name, badge)
			}
		}
	}

	projector.search(regexp.MustCompile(`\S+ \d\d`).FindString(badges[0]))
	projector.await("the English search finds the Chinese name", `location.hash.startsWith("#/guest/")`)

	// A page loads only the newest blocks. From now on, none of those is the student's.
	var session string
	phone.must("return "+storedLease+".session", &session)
	x.set(d.node.Addresses().API, func(text string) string {
		if !strings.Contains(text, `"winners"`) {
			return text
		}
		return strings.ReplaceAll(text, session, strings.Repeat("0", len(session)))
	})
	end := d.play(3)
	phone.reload()
	phone.await("newer blocks have come", fmt.Sprint(`(await import("/app.js")).knownBlocks.value.at(-1)?.height > `, end))
	phone.awaitText(ownGuest)
	phone.assert("the page knows no block of the student", `!document.querySelector(".strip .own")`)
	phone.assert("the last win is still shown", `/\d/.test(document.querySelector(".badge [role=status]").innerText)`)

	// The class discusses the result after the draw has closed.
	phone.click("Leave the draw")
	phone.locate("Enter the draw")
	phone.assert("name and last win outlast the lease", `/\d/.test(document.querySelector(".badge [role=status]").innerText)`)
}
