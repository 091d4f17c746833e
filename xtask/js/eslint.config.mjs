import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  // A page has its scripts inline. They use `module` only to give their functions to a test.
  { files: ["**/*.js"], languageOptions: { sourceType: "script", globals: { ...globals.browser, module: "readonly" } } },
  { files: ["**/*.test.js"], languageOptions: { sourceType: "commonjs", globals: globals.node } },
  { files: ["xtask/js/**/*.mjs"], languageOptions: { globals: globals.nodeBuiltin } },
  // Playwright runs some functions of these files inside the page.
  { files: ["xtask/js/pictures/*.mjs"], languageOptions: { globals: globals.browser } },
];
