/** The files that ESLint and TypeScript skip. Every other file is checked: do not add to this list. */
export const unchecked = [
  // Bundled libraries.
  "hack/site/assets/js/flexsearch.bundle.min.js",
  "node/web/assets/vendor.js",
  "node/web/testdata/axe.min.js",

  // Written without types and with longer lines.
  "hack/page/build.mjs",
  "hack/page/vendor.mjs",
  "node/web/assets/api.js",
  "node/web/assets/app.js",
  "node/web/assets/home.js",
  "node/web/assets/live.js",
  "node/web/assets/protocol.js",
  "node/web/assets/text.js",
  "node/web/assets/ui.js",
  "test/page/testdata/vectors.js",
];
