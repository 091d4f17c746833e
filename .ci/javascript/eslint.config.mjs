import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  // A page has its scripts inline, so they are no modules.
  { files: ["**/*.js"], languageOptions: { sourceType: "script", globals: globals.browser } },
  { files: ["**/*.test.js"], languageOptions: { sourceType: "commonjs", globals: globals.node } },
];
