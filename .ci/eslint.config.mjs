import { createRequire } from "node:module";

// Unlike import, require finds the packages of tools.txt through NODE_PATH.
const require = createRequire(import.meta.url);

export default [require("@eslint/js").configs.recommended, { languageOptions: { globals: require("globals").nodeBuiltin } }];
