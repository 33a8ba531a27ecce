// Paths are relative to the root of the repository, where "make lint-js" runs ESLint.
import js from "@eslint/js";
import stylistic from "@stylistic/eslint-plugin";
import { defineConfig, globalIgnores } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";
import { browserRules } from "./browserrules.mjs";
import { unchecked } from "./unchecked.mjs";

const inBrowser = ["node/web/**", "test/page/**"];

const codeRules = defineConfig(
  js.configs.recommended,
  { files: ["**/*.{ts,mts,cts}"], extends: [typescript.configs.strict] },
  {
    plugins: { "@stylistic": stylistic },
    rules: {
      "eqeqeq": "error",
      "no-eval": "error",
      "no-multi-assign": "error",
      "no-var": "error",
      "prefer-const": "error",
      "@stylistic/max-statements-per-line": "error",
      "@stylistic/semi": "error",

      // The limits of the Go code.
      "max-lines": ["error", 450],
      "max-lines-per-function": ["error", 80],
      "@stylistic/max-len": ["error", 120],
    },
  },
);

const scripts = "*.{js,mjs,cjs,ts,mts,cts}";

export default defineConfig(
  // The rules for old browsers also apply to the unchecked files that the page loads.
  globalIgnores([...unchecked.filter((file) => !/^node\/web\/(page|client)\//.test(file)), "**/dist/", "bin/"]),
  { files: inBrowser.map((files) => `${files}/${scripts}`), languageOptions: { globals: globals.browser } },
  { ignores: inBrowser, languageOptions: { globals: globals.nodeBuiltin } },
  { files: [`**/${scripts}`], ignores: unchecked, extends: [codeRules] },
  browserRules,
);
