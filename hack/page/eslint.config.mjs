// Paths are relative to the root of the repository, where "make lint-js" runs ESLint.
import js from "@eslint/js";
import stylistic from "@stylistic/eslint-plugin";
import { defineConfig, globalIgnores } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";
import { unchecked } from "./unchecked.mjs";

const inBrowser = ["node/web/**", "test/page/**"];

export default defineConfig(
  globalIgnores([...unchecked, "**/dist/", "bin/"]),
  js.configs.recommended,
  { files: ["**/*.{ts,mts,cts}"], extends: [typescript.configs.strict] },
  { files: inBrowser, languageOptions: { globals: globals.browser } },
  { ignores: inBrowser, languageOptions: { globals: globals.nodeBuiltin } },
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
