// The rules of ESLint that reject what the oldest browsers lack. They allow the features of baselineYear, and the
// exceptions here. Before you add one, look up its versions on MDN.
import css from "@eslint/css";
import baseline from "eslint-plugin-baseline-js";
import esx from "eslint-plugin-es-x";
import { defineConfig } from "eslint/config";
import typescript from "typescript-eslint";
import { baselineYear } from "./browsers.mjs";

/** The rule skips the values of custom properties, so it gets them under a name that it knows. */
const exposeCustomProperties = {
  /** @param {string} text */
  preprocess: (text) => [text.replace(/--[\w-]+(?=\s*:)/g, (name) => "color".padEnd(name.length))],
  /** @param {import("eslint").Linter.LintMessage[][]} messages */
  postprocess: (messages) => messages.flat(),
};

const styles = defineConfig({
  files: ["node/web/**/*.css", "internal/**/*.css"],
  language: "css/css",
  plugins: { css },
  processor: exposeCustomProperties,
  rules: {
    "css/use-baseline": ["error", {
      available: baselineYear,
      allowProperties: [
        // Safari 15.4 was the last to get these.
        "accent-color", "appearance", "color-scheme", "contain",
        // These lack only rounded outlines, the handle of a text area on iOS, or a name without -webkit-.
        "outline", "resize", "print-color-adjust", "user-select",
      ],
      allowSelectors: ["focus-visible"], // Safari 15.4
      allowFunctions: ["fit-content"], // all have it for the tracks of a grid, though not for a width
      allowPropertyValues: { "overflow-wrap": ["anywhere"] }, // Safari 15.4
    }],
    "no-restricted-syntax": ["error", { selector: "FeatureRange", message: "Use min-width or max-width." }],
  },
});

/** All of the oldest browsers have these features of later editions of the language. */
const allowedLanguage = [
  "class-fields", "class-instance-fields", "class-private-fields", "class-private-methods", "class-static-fields",
  "top-level-await", "error-cause", "object-hasown", "array-prototype-at", "string-prototype-at",
  "array-prototype-findlast-findlastindex",
];

/** The same for the rule that also knows web APIs, by their names in the package web-features. */
const allowedFeatures = [
  "aborting", "array-at", "array-findlast", "object-hasown", "string-at", // Safari 15.4
  "top-level-await", // Safari fails only if several modules import one that waits, and the page is one module
  "execcommand", // deprecated, but the only way to copy without TLS
];

/** A library has its own method "sub". Another only stores a function under Symbol.dispose, which may be undefined. */
const harmlessInLibraries = ["html-wrapper-methods", "explicit-resource-management"];

/** @type {(ignoreFeatures: string[]) => import("eslint").Linter.RulesRecord} */
const apiRules = (ignoreFeatures) => ({
  "baseline/use-baseline": ["error", {
    available: baselineYear,
    includeWebApis: { preset: "auto" },
    includeJsBuiltins: { preset: "auto" },
    ignoreFeatures,
  }],
});

const edition = esx.configs[/** @type {"flat/restrict-to-es2021"} */ (`flat/restrict-to-es${baselineYear}`)];

/** Without types, these rules would mistake the methods of arrays for those of iterators. */
const iteratorRules = Object.keys(edition.rules ?? {}).filter((rule) => rule.includes("iterator-prototype"));

const scripts = defineConfig(
  {
    files: ["node/web/{page,client}/*.js"],
    extends: [edition],
    plugins: { baseline: { rules: baseline.rules } },
    settings: { "es-x": { aggressive: true } }, // judges a method by its name if the type is unknown
    rules: {
      ...Object.fromEntries(allowedLanguage.map((feature) => [`es-x/no-${feature}`, "off"])),
      ...Object.fromEntries(iteratorRules.map((rule) => [rule, ["error", { aggressive: false }]])),
      "es-x/no-regexp-lookbehind-assertions": "error", // it is older, but came with Safari 16.4
      ...apiRules(allowedFeatures),
    },
  },
  { files: ["node/web/client/vendor.js"], rules: apiRules([...allowedFeatures, ...harmlessInLibraries]) },
  {
    // Types show which methods belong to web APIs.
    files: ["node/web/{page,client}/*.js"],
    ignores: ["**/vendor.js"],
    languageOptions: {
      parser: typescript.parser,
      parserOptions: { project: "tsconfig.browser.json", tsconfigRootDir: import.meta.dirname },
    },
  },
);

export const browserRules = [...styles, ...scripts];
