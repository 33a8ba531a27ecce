package liveness

// ParseNotice is for the external tests. Package testfault imports this one, so the internal tests cannot use it.
var ParseNotice = parseNotice
