import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import js from "@eslint/js";
import svelte from "eslint-plugin-svelte";
import { defineConfig, globalIgnores } from "eslint/config";
import globals from "globals";
import ts from "typescript-eslint";

const web = join(import.meta.dirname, "..");

/** Reads exempt.txt. A missing file is an error, so that a new file cannot inherit its exemption. */
function exemptFiles() {
  const lines = readFileSync(join(import.meta.dirname, "exempt.txt"), "utf8").split(/\r?\n/);
  const paths = lines.filter((line) => line !== "" && !line.startsWith("#"));
  const missing = paths.filter((path) => !existsSync(join(web, path)));
  if (missing.length > 0) throw new Error(`remove the missing files from web/lint/exempt.txt: ${missing.join(", ")}`);
  return paths;
}

export default defineConfig(
  globalIgnores(["**/dist/", "**/.svelte-check/", "**/test-results/", "**/playwright-report/", ...exemptFiles()]),
  js.configs.recommended,
  ts.configs.recommendedTypeChecked,
  svelte.configs.recommended,
  svelte.configs.prettier,
  {
    linterOptions: { reportUnusedDisableDirectives: "error" },
    languageOptions: {
      parserOptions: { projectService: true, tsconfigRootDir: web, extraFileExtensions: [".svelte"] },
    },
    rules: {
      eqeqeq: ["error", "always", { null: "ignore" }],
      "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_" }],
      "@typescript-eslint/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
    },
  },
  {
    files: ["**/*.svelte", "**/*.svelte.ts"],
    languageOptions: { parserOptions: { parser: ts.parser } },
  },
  {
    // typescript-eslint takes a type that is imported from a component for `any`. svelte-check resolves such types,
    // and reports undefined names.
    files: ["**/*.svelte"],
    rules: {
      "no-undef": "off",
      "@typescript-eslint/no-redundant-type-constituents": "off",
      "@typescript-eslint/no-unsafe-argument": "off",
      "@typescript-eslint/no-unsafe-assignment": "off",
      "@typescript-eslint/no-unsafe-call": "off",
      "@typescript-eslint/no-unsafe-member-access": "off",
      "@typescript-eslint/no-unsafe-return": "off",
    },
  },
  {
    // Scripts and the React example belong to no TypeScript project here.
    files: ["**/*.js", "**/*.mjs", "react/*.tsx"],
    extends: [ts.configs.disableTypeChecked],
    languageOptions: { globals: globals.node },
  },
);
