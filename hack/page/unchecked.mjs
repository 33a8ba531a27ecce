/** The files that TypeScript and the rules of style skip. Every other file is checked: do not add to this list. */
export const unchecked = [
  // Bundled libraries.
  "hack/site/assets/js/flexsearch.bundle.min.js",
  "node/web/client/vendor.js",
  "node/web/testdata/axe.min.js",

  // Written without types and with longer lines.
  "hack/page/build.mjs",
  "hack/page/vendor.mjs",
  "node/web/page/api.js",
  "node/web/page/app.js",
  "node/web/page/home.js",
  "node/web/page/live.js",
  "node/web/client/protocol.js",
  "node/web/page/text.js",
  "node/web/page/ui.js",
  "test/page/testdata/vectors.js",
];
